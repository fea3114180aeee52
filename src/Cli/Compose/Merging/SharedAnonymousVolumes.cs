using Orchestrator.Shared.Compose;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Cli.Compose.Merging;

/// <summary>
/// Declares the anonymous volumes that a service shares through <c>volumes_from</c> or <c>pre_start</c>. Each gets the name that a deploy
/// gives it anyway, so its data stays when the sharing begins or ends.
/// </summary>
internal static class SharedAnonymousVolumes
{
    internal static MappingNode Name(MappingNode file)
    {
        var section = file.Find("volumes")?.Value;
        if (file.Find("services")?.Value is not MappingNode services || section is SequenceNode or ScalarNode { IsNull: false })
            return file;
        var sources = services.Entries.Where(MountExpansion.IsService).SelectMany(service => Items(service.Value, "volumes_from"))
            .OfType<ScalarNode>().Select(source => source.Text.Split(':')[0]).ToHashSet(StringComparer.Ordinal);
        var added = new List<MappingEntry>();
        services = services with { Entries = [.. services.Entries.Select(service => Shares(service) ? Name(service, added) : service)] };
        if (added.Count == 0)
            return file;
        var volumes = section as MappingNode ?? new(file.At, []);
        return file.With("services", services)
            .With("volumes", volumes with { Entries = [.. volumes.Entries.UnionBy(added, volume => volume.Key, StringComparer.Ordinal)] });

        bool Shares(MappingEntry service) => MountExpansion.IsService(service) && HasOneTask(service.Value)
            && (sources.Contains(service.Key) || Items(service.Value, "pre_start").Count > 0);
    }

    private static MappingEntry Name(MappingEntry service, List<MappingEntry> added)
    {
        var targets = Items(service.Value, "volumes").Select(ComposeMerge.VolumeIdentity).OfType<string>().ToList();
        return service with
        {
            Value = ((MappingNode)service.Value).Change(
                "volumes", mounts => mounts is SequenceNode list ? list with { Items = [.. list.Items.Select(WithSource)] } : mounts),
        };

        ComposeNode WithSource(ComposeNode mount)
        {
            if (!MountExpansion.IsAnonymous(mount) || ComposeMerge.VolumeIdentity(mount) is not (['/', ..] and var target))
                return mount;
            var key = AnonymousVolumes.NameForFirstSlot(service.Key, target, targets);
            var volume = new MappingNode(mount.At, []);

            // A named volume has its settings at the top of the file, except the one that is about the mount.
            if (mount is MappingNode written && Find(written, ComposeNames.Extension) is MappingNode settings)
            {
                volume = volume.With(ComposeNames.Extension, settings.Without("shared"));
                var kept = settings with { Entries = [.. settings.Entries.Where(setting => setting.Key == "shared")] };
                mount = written.With(ComposeNames.Extension, kept);
            }

            added.Add(new(key, mount.At, volume));
            return mount is MappingNode map
                ? map.With("source", new ScalarNode(mount.At, key, ScalarForm.Quoted))
                : new ScalarNode(mount.At, $"{key}:{target}", ScalarForm.Quoted);
        }
    }

    /// <summary>One name would make several replicas write the same files.</summary>
    private static bool HasOneTask(ComposeNode service)
    {
        var deploy = Find(service, "deploy");
        var isSingle = (Find(deploy, "replicas") ?? Find(service, "scale")) is null or ScalarNode { Text: "0" or "1" };
        var isGlobal = Find(deploy, "mode") is ScalarNode { Text: "global" or "global-job" };
        return isSingle && !isGlobal && Find(Find(service, ComposeNames.Extension), "autoscale") is null;
    }

    private static ComposeNode? Find(ComposeNode? node, string key) => (node as MappingNode)?.Find(key)?.Value;

    private static List<ComposeNode> Items(ComposeNode service, string key) => [.. (Find(service, key) as SequenceNode)?.Items ?? []];
}
