"""Writes the samples beside it. Needs pandas, pyarrow, duckdb, openpyxl and xlsxwriter."""
import datetime
import os

import duckdb
import numpy
import openpyxl
import pandas
import pyarrow.parquet

os.chdir(os.path.dirname(os.path.abspath(__file__)))
vectors = numpy.array([[0.5, -1], [3, 0.125]], dtype='float32')
table = pandas.DataFrame(
    {
        'title': ['Desk lamp', '厨房 <&>'],
        'price': [9.99, None],
        'ok': [True, False],
        'made': pandas.to_datetime(['2024-03-14 08:30:00', '2024-01-02 00:00:00']),
        'embedding': vectors.tolist(),
    },
    index=['a', 'b'],
)
table.to_excel('pandas.xlsx', engine='xlsxwriter', startrow=2, startcol=1)
table.to_parquet('pandas.parquet')
numpy.savez_compressed(
    'arrays.npz', ids=['a', '厨😀'], page=numpy.array([1, 2], '>u2'), embedding=numpy.asfortranarray(vectors), model='m'
)
numpy.savez('split.npz', train=vectors.astype('longdouble'), test=vectors[:1].astype('>f2'))

book = openpyxl.Workbook()
book.epoch = openpyxl.utils.datetime.MAC_EPOCH
book.active.append(['title', 'zip', 'day', 'time', 'spent', 'share'])
book.active.append(['a b', 1067, datetime.date(2024, 2, 29), datetime.time(8, 30), datetime.timedelta(hours=30), 0.15])
book.active.append(['c d', '=1+1'])
book.active['B2'].number_format = '00000'
book.active['F2'].number_format = '0%'
book.create_sheet('Notes').append(['note'])
book.save('sheets.xlsx')

duckdb.sql("""copy (select 'a b' as title, time '08:30:01.5' as at, interval 3 day as span,
  {'price': 1.50::decimal(9, 2), 'sums': [12345678901234567.89::decimal(20, 2)], 'image': '\\xFF'::blob} as item,
  map {'k': 0.35::decimal(4, 2)} as rates) to 'duckdb.parquet'""")

duckdb.sql("""copy (from (values ('a b', 'infinity'::timestamp, '-infinity'::date), ('c d', '2024-01-02', '2024-01-02'))
  t(title, until, day)) to 'endless.parquet'""")

# The second time of day becomes negative, as Spark writes it after an overflow.
times = pandas.DataFrame({'title': ['a b', 'c d'], 'at': pandas.to_datetime(['2024-01-02 00:00:00', '2024-01-02 00:00:01'])})
written = times.to_parquet(use_deprecated_int96_timestamps=True, compression=None, store_schema=False)
nanos = lambda value: value.to_bytes(8, 'little', signed=True)
open('int96.parquet', 'wb').write(written.replace(nanos(10**9), nanos(-10**9)))

values = ['"123"', '"true"', '"null"', '""', '"[1, 2]"', '"{\'a\': 1}"', '123', 'null', None, '"word"', '{"a":"1"}']
columns = {'id': [str(at) for at in range(11)], 'meta': pyarrow.array(values, pyarrow.json_()), 'v': [[0.5, 1.0]] * 11}
pyarrow.parquet.write_table(pyarrow.table(columns), 'json.parquet')
duckdb.sql("""copy (select 'a' id, '"123"'::json meta, ['"1"'::json, '2'::json] l, {'k': '"1"'::json} s, '123'::variant va,
  [0.5, 1]::float[] v union all select 'b', '"true"'::json, null, null, 5::variant, [0.5, 1]::float[]) to 'variant.parquet'""")
pyarrow.parquet.write_table(pyarrow.table([['x'], ['y'], [[0.5, 1.0]]], ['a', 'a', 'v']), 'twice.parquet')
