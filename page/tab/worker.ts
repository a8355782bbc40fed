/**
 * The main module of the workers of a browser tab: one plays a cluster, and one plays its run again where the viewer asks
 * for that.
 */

import { Kubectl } from '../kubectl/kubectl.ts';
import { RecordedRuns } from '../rerun/recorded-runs.ts';
import { RecordingServer } from '../rerun/recording-server.ts';
import type { RecordingListener } from '../session/recording-player.ts';
import type { FromRecording, ToRecording } from '../snapshot/recording-requests.ts';
import { MemoryRecordings, type RecordingPart } from './memory-recordings.ts';
import { workerTime } from './real-time.ts';
import type { RecordingWorker } from './run-recording.ts';
import type { FromTabWorker, ToTabWorker } from './tab-messages.ts';
import { TabWorker } from './tab-worker.ts';

/** What a worker has of the code that started it. */
interface WorkerScope {
  readonly location: { readonly href: string };
  postMessage(message: FromTabWorker | FromRecording): void;
  onmessage: ((event: { readonly data: ToTabWorker | ToRecording | RecordingPart }) => void) | null;
}

/** A worker as browsers have it. */
interface BrowserWorker extends RecordingWorker {
  onmessage: ((event: { readonly data: FromRecording }) => void) | null;
  onerror: ((event: { readonly message?: string; preventDefault(): void }) => void) | null;
}

const scope = globalThis as unknown as WorkerScope & {
  Worker: new (url: string, options: { type: 'module' }) => BrowserWorker;
};

function startRecorder({ handle, fail }: RecordingListener): RecordingWorker {
  const worker = new scope.Worker(scope.location.href, { type: 'module' });
  worker.onmessage = ({ data }) => handle(data);
  worker.onerror = (event) => {
    event.preventDefault();
    fail(new Error(event.message ?? 'the rerun failed'));
  };
  return worker;
}

const recordings = new MemoryRecordings();
const recorder = new RecordingServer(new RecordedRuns(recordings), (message) => scope.postMessage(message));
const player = new TabWorker({
  time: workerTime(),
  tell: (message) => scope.postMessage(message),
  makeRunner: (context) => new Kubectl(context),
  startRecorder,
});

scope.onmessage = ({ data }) => {
  if ('entries' in data) recordings.add(data);
  else if ('run' in data) recorder.handle(data);
  else player.handle(data);
};
