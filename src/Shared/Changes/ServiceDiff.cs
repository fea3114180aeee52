using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Shared.Changes;

/// <summary>Names the differences between two specs of a service by the keys of a stack file.</summary>
/// <param name="networkName">The name of a network by its id; null if there is no such network.</param>
public sealed class ServiceDiff(Func<string, string?> networkName)
{
    /// <summary>Stands for the members of the Engine API that no key sets.</summary>
    public const string OtherKey = "other settings";

    /// <summary>The specs must differ, so the result is never empty.</summary>
    public IReadOnlyList<ChangedSetting> Between(ServiceSpec before, ServiceSpec after)
    {
        var (old, now) = (Describe(before), Describe(after));
        List<ChangedSetting> found =
        [
            .. KeyDiff.Between("", old.Service, now.Service), .. ListPlatform(before, after), .. ListVolumes(old.Volumes, now.Volumes),
            .. from content in now.Contents
               where old.Contents.GetValueOrDefault(content.Key, content.Value) != content.Value
               select ChangedSetting.Create(content.Key, StackAction.Updated),
        ];
        return found.Count > 0 ? found : [ChangedSetting.Create(OtherKey, StackAction.Updated)];
    }

    /// <summary>The differences between two maps, such as labels, below the key.</summary>
    public static IReadOnlyList<ChangedSetting> Between(
        string key, IReadOnlyDictionary<string, string>? before, IReadOnlyDictionary<string, string>? after) =>
        KeyDiff.Between(key, YamlMap.From(before ?? Empty.Map).Node, YamlMap.From(after ?? Empty.Map).Node);

    /// <summary>The image with its digest: a tag that has moved changes nothing else.</summary>
    public static string ImageOf(ServiceSpec spec) => spec.TaskTemplate.WithPinnedImage().ContainerSpec?.Image ?? "";

    /// <summary>The platforms of another image follow from that image.</summary>
    private static List<ChangedSetting> ListPlatform(ServiceSpec before, ServiceSpec after)
    {
        return ImageOf(before) == ImageOf(after) ? KeyDiff.Between("platform", Platforms(before), Platforms(after)) : [];

        static ComposeNode? Platforms(ServiceSpec spec) => spec.TaskTemplate.Placement is { Platforms: [_, ..] all }
            ? YamlMap.Text(string.Join(", ", all.Select(platform => $"{platform.Os}/{platform.Architecture}")))
            : null;
    }

    /// <summary>The service's own key shows a volume that comes or goes, so only its settings are added.</summary>
    private static IEnumerable<ChangedSetting> ListVolumes(MappingNode before, MappingNode after) =>
        from key in after.Entries.Concat(before.Entries).Select(entry => entry.Key).Distinct(StringComparer.Ordinal)
        let isKept = before.Find(key) is not null && after.Find(key) is not null
        from setting in KeyDiff.Between($"volumes.{key}", before.Find(key)?.Value, after.Find(key)?.Value)
        where isKept || setting.Name.StartsWith($"volumes.{key}.{ComposeNames.Extension}.", StringComparison.Ordinal)
        select setting;

    private Description Describe(ServiceSpec spec)
    {
        var stack = spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) ?? "";
        var container = spec.TaskTemplate.ContainerSpec ?? new();
        RecoveredFile? file = null;
        file = new(new(), stack, id => file!.Key(networkName(id) ?? id));
        var labels = container.Labels.Where(label => label.Key is not (ComposeRules.LinksLabel or ComposeRules.DomainLabel));
        var plain = container with { Labels = labels.ToDictionary(StringComparer.Ordinal) };
        var written = spec with
        {
            Labels = spec.Labels
                .Where(label => !ComposeRules.IsRuleLabel(label.Key) && label.Key != ComposeRules.ContainerNameLabel)
                .ToDictionary(StringComparer.Ordinal),
            TaskTemplate = spec.TaskTemplate with { ContainerSpec = plain },
        };
        var service = new RecoveredService(written, file).Write()
            .Add("dialect", spec.Labels.GetValueOrDefault(Dialect.Label))
            .Add("Compose rules", spec.Labels.GetValueOrDefault(ComposeRules.Label))
            .Add("links", ComposeRules.ListLinks(container)).Add("domainname", container.Labels.GetValueOrDefault(ComposeRules.DomainLabel))
            .Add("container_name", spec.Labels.GetValueOrDefault(ComposeRules.ContainerNameLabel))
            .Add("forced updates", YamlMap.Number(spec.TaskTemplate.ForceUpdate)).Node
            .With(ChangedSetting.ImageKey, YamlMap.Text(ImageOf(spec)));
        if ((spec.Mode.Replicated?.Replicas ?? spec.Mode.ReplicatedJob?.TotalCompletions) is { } replicas)
        {
            var deploy = service.Find("deploy")?.Value as MappingNode ?? new YamlMap().Node;
            service = service.With("deploy", deploy.With("replicas", YamlMap.Number(replicas)));
        }

        return new(service.Change("secrets", Sort).Change("configs", Sort), file.Volumes.Node, ListContents(container, file));
    }

    /// <summary>A spec has them in the order of their ids, which change with their data.</summary>
    private static ComposeNode Sort(ComposeNode list) =>
        YamlMap.List(((SequenceNode)list).Items.OrderBy(item => ListItem.From("secrets", item, 0).Name, StringComparer.Ordinal));

    private static OrderedDictionary<string, string> ListContents(ContainerSpec container, RecoveredFile file)
    {
        var contents = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var secret in container.Secrets)
            contents[$"secrets[{file.Key(secret.SecretName)}].data"] = secret.SecretId;
        foreach (var config in container.Configs)
            contents[$"configs[{file.Key(config.ConfigName)}].data"] = config.ConfigId;
        foreach (var mount in container.Mounts)
            contents[$"volumes[{mount.Target}].files"] = PathMounts.ImageOf(mount) ?? "";
        contents["security_opt.seccomp"] = container.Privileges?.Seccomp is { Profile.Length: > 0 } custom ? ModelJson.Digest(custom) : "";
        return contents;
    }

    /// <param name="Contents">The ids of the data that a file only points to, by key. They are compared, and never shown.</param>
    private sealed record Description(MappingNode Service, MappingNode Volumes, OrderedDictionary<string, string> Contents);
}
