// Uses the API as its service account: it writes a ConfigMap, hears of it through a watch, and is refused a Secret.
import { CoreV1Api, KubeConfig, makeInformer } from '@kubernetes/client-node';

const config = new KubeConfig();
config.loadFromCluster();
const api = config.makeApiClient(CoreV1Api);
const namespace = 'default';
const informer = makeInformer(config, '/api/v1/namespaces/default/configmaps', () =>
  api.listNamespacedConfigMap({ namespace }),
);
informer.on('add', async ({ metadata, data }) => {
  if (metadata.name !== 'made') return;
  console.log(`added ${data.word}`);
  console.log(`secrets: ${await api.listNamespacedSecret({ namespace }).catch(({ code }) => code)}`);
  await informer.stop();
});
await informer.start();
await api.createNamespacedConfigMap({ namespace, body: { metadata: { name: 'made' }, data: { word: 'zwölf' } } });
