/** Makes a target of each pointer among some objects. */

import { dirname, join } from 'node:path';
import type { FilePosition } from '../../../cluster/manifests/problem.ts';
import type { LocatedValue } from '../../../cluster/manifests/yaml-text.ts';
import { fieldsOf, textOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { deployerOf } from '../../setup/deployer.ts';
import { identityOfDocument, isPointer } from '../../sources/deployers.ts';
import { environmentOf } from '../../sources/environments.ts';
import type { Neighbours } from '../../sources/neighbours.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import { workloadKind } from '../repository-index.ts';
import { joinContents, pathsOf, renderedFolderOf, type Target, type TargetSource, unknownContents } from '../target.ts';
import { applicationsOf } from './application-set.ts';
import { readArgoApplication } from './argo.ts';
import { readFluxKustomization, readHelmRelease } from './flux.ts';
import { Pointer, type PointerSite, type Repository } from './pointer.ts';

const readers = new Map<string, (pointer: Pointer) => TargetSource[] | TargetSource | undefined>([
  ['argoproj.io Application', readArgoApplication],
  ['kustomize.toolkit.fluxcd.io Kustomization', readFluxKustomization],
  ['helm.toolkit.fluxcd.io HelmRelease', readHelmRelease],
]);

/** Returns the targets of all pointers of a site. */
export function pointerTargets(site: PointerSite, repository: Repository): Target[] {
  const pointers = site.documents.filter(({ value }) => isPointer(value));
  const neighbours = neighboursIn(site);
  const targetsOf = (value: unknown, position: FilePosition, set?: Pointer): Target[] => {
    const object = fieldsOf(value);
    const [group = ''] = textOf(object.apiVersion).split('/');
    const pointer = new Pointer(object, position, site, repository);
    const generated = pointer.kind === 'ApplicationSet' ? applicationsOf(pointer) : undefined;
    if (generated !== undefined) return generated.flatMap((one) => targetsOf(one, position, pointer));
    pointer.inputs.push(...(set?.inputs ?? []));
    pointer.unread.push(...(set?.unread ?? []));
    const read = readers.get(`${group} ${object.kind}`) ?? refuseKind;
    const tool = group === 'argoproj.io' ? 'an Argo CD' : group.includes('fluxcd') ? 'a Flux' : 'a';
    const id = `${site.target.id} > ${identityOfDocument({ value })}`;
    return [targetOf(pointer, [read(pointer) ?? []].flat(), `${tool} ${(set ?? pointer).kind}`, id, neighbours)];
  };
  return pointers.flatMap(({ value, position }) => {
    const folder = renderedFolderOf(position);
    return targetsOf(value, folder === undefined ? position : { file: folder });
  });
}

function neighboursIn({ documents, target }: PointerSite): Neighbours {
  const deploys = ({ value }: LocatedValue) => isPointer(value) || workloadKind.test(textOf(fieldsOf(value).kind));
  const isOfDeployer = ({ value }: LocatedValue) => /fluxcd\.io|argoproj\.io/.test(textOf(fieldsOf(value).apiVersion));
  return {
    documents: documents.filter((one) => !deploys(one) && !isOfDeployer(one)),
    areShared: target.isInSharedFolder === true || documents.filter(deploys).length > 1,
  };
}

/** A pointer that is not followed may deploy any path that it mentions. */
function refuseKind(pointer: Pointer): undefined {
  const { spec, position, repository } = pointer;
  if (pointer.obstacles.length === 0)
    pointer.refuse(`Troupe does not follow the ${pointer.kind} ${pointer.name}`, renderItYourself);
  pointer.definition.push(spec);
  const visit = (value: unknown, field: string): void => {
    if (typeof value === 'object')
      for (const [key, inner] of Object.entries(value ?? {})) visit(inner, Array.isArray(value) ? field : key);
    else if (typeof value === 'string' && !/^(name|namespace|project)$/.test(field)) {
      const text = value.replace(/^(\$\w+)?\//, '');
      const open = text.search(/[*{]/);
      const path = open < 0 ? text : dirname(`${text.slice(0, open)}x`);
      const isPath = /\w/.test(path) || (field === 'path' && !text.startsWith('{'));
      const found = isPath ? repository.own.find(path, position.file) : undefined;
      if (found !== undefined) pointer.inputs.push(found.path);
    }
  };
  visit(spec, '');
  // Its overlays can have their bases anywhere.
  const { index, overlays } = repository;
  const folders = pointer.inputs.flatMap((path) =>
    index.kustomizations.filter((one) => `${one}/`.startsWith(`${path}/`)),
  );
  pointer.inputs.push(...new Set(folders.flatMap((folder) => overlays.at(folder)?.inputs ?? [])));
}

function targetOf(
  pointer: Pointer,
  sources: readonly TargetSource[],
  title: string,
  id: string,
  neighbours: Neighbours,
): Target {
  const { name, obstacles, position, site } = pointer;
  const { index, overlays, charts } = pointer.repository;
  const parent = site.target;
  const [first = { found: [] }, ...further] = sources;
  const components = sources.flatMap(({ found: [folder = ''], overrides }) =>
    (overrides?.components ?? [])
      .map((path) => join(folder, path))
      .filter((path) => !index.files.refusalOf?.(path, folder)),
  );
  const parts = [...sources.flatMap(pathsOf), ...components].map(
    (path) => overlays.at(path) ?? charts.at(path) ?? index.file(path),
  );
  // A kustomization that lacks a file may have had its workloads there.
  const contents = joinContents(parts.flatMap((one) => ('lacks' in one && one.lacks ? [one, unknownContents] : [one])));
  const stated = Object.entries(first.substitutions?.values ?? {}).find(([key]) => /^env(ironment)?$/i.test(key))?.[1];
  const label = [...pointer.labels, parent.label, name, stated].filter(Boolean).join('/');
  const inherited = parent.unread ?? [];
  const obstacle = contents.workloads.length > 0 || contents.hasPointers ? undefined : obstacles[0];
  const folder =
    first.found.length === 1 && index.files.kindOf(first.found[0] ?? '') === 'folder' ? first.found[0] : undefined;
  return {
    ...(obstacle ? { ...unknownContents, obstacle } : contents),
    id,
    name,
    label,
    environment: environmentOf(label),
    place: parent.place,
    isDeployed: true,
    kind: `${title} in ${position.file}${folder === undefined ? '' : `, for ${pointer.fetched?.title ?? folder}`}`,
    source: {
      ...first,
      further,
      neighbours: pointer.kind === 'HelmRelease' ? neighbours : { ...neighbours, areShared: true },
    },
    inputs: [...contents.inputs, ...pointer.inputs, ...sources.flatMap(({ values = [] }) => values)],
    definition: JSON.stringify(pointer.definition) + (inherited.length > 0 ? (parent.definition ?? '') : ''),
    origins: [...new Set([...(parent.origins ?? []), ...pointer.origins])],
    unread: [...inherited, ...pointer.unread, ...obstacles],
    assumptions: [...new Set([...(parent.assumptions ?? []), ...pointer.assumptions])],
    deployer: deployerOf(pointer.kind, pointer.spec),
    pointer: { kind: pointer.kind, name, inputs: parent.inputs },
    ...(pointer.fetched && { fetched: { folder: pointer.fetched.folder, position } }),
  };
}
