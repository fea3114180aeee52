using Orchestrator.Server.Import.Sources;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Import.Plans;

/// <summary>The plan of an import, for the operator.</summary>
internal static class ImportText
{
    internal static string Join(IEnumerable<string> names) => string.Join(", ", names);

    internal static List<string> Describe(SourceSnapshot source, ImportSteps steps)
    {
        var lines = new List<string>();
        Section("Hosts:", source.Hosts.Where(host => steps.Nodes.ContainsKey(host.Id)).Select(host => Host(host, steps)));
        Section("Created in this cluster:", Created(steps));
        Section("Images:", steps.Images.Where(image => image.IsInRegistry || image.Host is not null).Select(image =>
            $"{image.Name.Split('@')[0]}: "
                + $"{(image.IsInRegistry ? "pulled from its registry" : $"copied from {source.Host(image.Host!).Name}")}"));
        Section("Volumes, copied while the services run, and synced again after the stop:", steps.Volumes.Select(volume =>
            $"{volume.Name}: from {source.Host(volume.Host).Name} to node {HostMatchPlan.NameOf(steps.Nodes[volume.Host])}"));
        Section("Changed in Docker:", Changes(source, steps));
        Section("Different afterwards:", steps.Differences.Select(text => $"- {text}"));
        return lines;

        void Section(string title, IEnumerable<string> entries)
        {
            if (entries.Select(entry => $"  {entry}").ToList() is [_, ..] indented)
                lines.AddRange([title, .. indented, ""]);
        }
    }

    private static string Host(SourceHost host, ImportSteps steps)
    {
        var node = steps.Nodes[host.Id];
        var labels = steps.Labels.Where(label => label.Node == node.Id.Value).Select(label => $"{label.Key}={label.Value}").ToList();
        return $"{host.Name} -> node {HostMatchPlan.NameOf(node)}{(HostMatchPlan.IsSameMachine(host, node) ? " (the same machine)" : "")}"
            + (labels.Count > 0 ? $", with the labels {Join(labels)}" : "");
    }

    private static IEnumerable<string> Created(ImportSteps steps)
    {
        List<(string Noun, string Name, IReadOnlyDictionary<string, string> Labels)> all =
        [
            .. steps.Services.Select(s => ("services", s.Name, s.Spec.Labels)),
            .. steps.Networks.Select(n => ("networks", n.Name, n.Labels)),
            .. steps.Secrets.Select(s => ("secrets", s.Name, s.Labels)),
            .. steps.Configs.Select(c => ("configs", c.Name, c.Labels)),
        ];
        return all.GroupBy(item => item.Labels.GetValueOrDefault(StackSpec.NamespaceLabel))
            .OrderBy(stack => stack.Key is null).ThenBy(stack => stack.Key, StringComparer.Ordinal)
            .SelectMany(stack => stack.GroupBy(item => item.Noun, item => item.Name).Select(kind => $"  {kind.Key}: {Join(kind)}")
                .Prepend(stack.Key is null ? "outside of stacks" : $"stack {stack.Key}"));
    }

    private static IEnumerable<string> Changes(SourceSnapshot source, ImportSteps steps)
    {
        if (steps.Secrets.Any(secret => secret.Data is null) && SwarmSnapshotPlan.FindSecretHost(source, HelperImage.Machine) is { } reader)
            yield return $"A temporary service on {reader.Name} mounts the secrets, because Swarm's API returns no values. "
                + "They are written to no file.";
        if (steps.Volumes.Count > 0)
        {
            var hosts = steps.Volumes.Select(volume => source.Host(volume.Host).Name).Distinct();
            yield return $"A temporary container on {Join(hosts)} mounts the volumes read-only, with CAP_SYS_ADMIN for their attributes.";
        }

        if (steps.AnonymousVolumes.Select(volume => source.Host(volume.Host).Name).Distinct().ToList() is [_, ..] holders)
            yield return $"A temporary container on {Join(holders)} keeps Docker from deleting the anonymous volumes.";
        if (steps.Volumes.Count + steps.AnonymousVolumes.Count > 0 || steps.Secrets.Any(secret => secret.Data is null))
            yield return $"The temporary objects use the image {HelperImage.Repository}, which holds this program, "
                + "and are removed with it.";
        var stopped = Join(source.Workloads.Where(w => w.Original is not null).Select(w => w.Name));
        if (stopped.Length == 0)
            yield break;
        yield return source.Project is null
            ? $"These services are stopped: {stopped}."
            : $"These containers are stopped, and get the restart policy \"no\": {stopped}.";
        if (source.Project is null)
            yield return "Each gets 0 replicas or a constraint that no node satisfies, loses its ports of the routing mesh, "
                + $"and gets the label {SuspensionPlan.Label}.";
        yield return "They are down from then until they run here. \"orch swarm import --back\" starts them again.";
    }
}
