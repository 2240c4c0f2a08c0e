// Original file: shoal/v1/link.proto

import type { TrafficSlot as _shoal_v1_TrafficSlot, TrafficSlot__Output as _shoal_v1_TrafficSlot__Output } from '../../shoal/v1/TrafficSlot.js';
import type { Long } from '@grpc/proto-loader';

export interface StatSample {
  'sequence'?: (number | string | Long);
  'atMs'?: (number | string | Long);
  /**
   * Metric name to value: `cpu.used` (0..1 of all cores), `memory.used_bytes`, `disk./.used_bytes`, `net.rx_bytes_per_s`, `load.1m`,
   * `service.<service>.<metric>`. docs/reference/metrics.md lists them.
   */
  'values'?: ({[key: string]: number | string});
  /**
   * Requests that were counted since the previous sample. Each request is in one sample only, so samples add up.
   */
  'traffic'?: (_shoal_v1_TrafficSlot)[];
}

export interface StatSample__Output {
  'sequence': (number);
  'atMs': (number);
  /**
   * Metric name to value: `cpu.used` (0..1 of all cores), `memory.used_bytes`, `disk./.used_bytes`, `net.rx_bytes_per_s`, `load.1m`,
   * `service.<service>.<metric>`. docs/reference/metrics.md lists them.
   */
  'values': ({[key: string]: number});
  /**
   * Requests that were counted since the previous sample. Each request is in one sample only, so samples add up.
   */
  'traffic': (_shoal_v1_TrafficSlot__Output)[];
}
