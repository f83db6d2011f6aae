export function sumOfLanes(address: usize): f32 {
  const lanes = v128.load(address)
  return f32x4.extract_lane(lanes, 0) + f32x4.extract_lane(lanes, 1) + <f32>atomic.load<i32>(address)
}
