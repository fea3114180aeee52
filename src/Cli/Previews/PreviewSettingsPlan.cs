using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Cli.Previews;

/// <summary>
/// Removes backups, standby copies, certificates and a high priority from the merged document, with the secrets that nothing else uses. So
/// the job that deploys a preview needs neither their variables, nor their files, nor a grant.
/// </summary>
internal sealed class PreviewSettingsPlan(PreviewChanges changes)
{
    private const string Extension = ComposeNames.Extension;

    private static readonly string[] Protections = ["backup", "copies", "every", "failover"];

    private readonly HashSet<string?> secrets = new(StringComparer.Ordinal);

    internal MappingNode Plan(MappingNode source)
    {
        source = Edit(source, Extension, own => Edit(own, "volumes", WithoutProtections))
            .Each("volumes", volume => Edit(volume, Extension, WithoutProtections))
            .Each("services", service => Edit(service, "volumes", mount => Edit(mount, Extension, WithoutProtections)))
            .Each("services", service => Edit(service, Extension, own => Edit(own, RouteParser.Key, WithoutCertificate)));
        source = Edit(source, Extension, WithoutHighPriority).Each("services", service => Edit(service, Extension, WithoutHighPriority));
        if (source.Find("services") is { } services)
            secrets.ExceptWith(ListSecrets(services.Value, isReference: false));
        return Edit(source, "secrets", all => all with { Entries = all.Entries.RemoveAll(entry => secrets.Contains(entry.Key)) });
    }

    /// <summary>Changes the key's mapping, or each mapping of its list. The parser reports any other value.</summary>
    private static MappingNode Edit(MappingNode parent, string key, Func<MappingNode, MappingNode> change) =>
        parent.Change(key, value => value switch
        {
            MappingNode map => change(map),
            SequenceNode list => list with { Items = [.. list.Items.Select(item => item is MappingNode map ? change(map) : item)] },
            _ => value,
        });

    /// <summary>The texts below the keys by which a service, its build or its route names a secret.</summary>
    private static IEnumerable<string> ListSecrets(ComposeNode node, bool isReference) => node switch
    {
        ScalarNode scalar when isReference => [scalar.Text],
        SequenceNode list => list.Items.SelectMany(item => ListSecrets(item, isReference)),
        MappingNode map => map.Entries.SelectMany(entry => ListSecrets(entry.Value, isReference || entry.Key is "secrets" or "basic_auth")),
        _ => [],
    };

    /// <summary>The data still stays with its task, as it does for a volume with copies.</summary>
    private MappingNode WithoutProtections(MappingNode settings)
    {
        if (settings.Find("backup")?.Value is MappingNode backup)
            secrets.UnionWith([ComposeMerge.Text(backup, "password"), ComposeMerge.Text(backup, "env")]);
        var found = Array.FindAll(Protections, key => settings.Find(key) is not null && ComposeMerge.Text(settings, key) != "0");
        Array.ForEach(found, changes.DropSetting);
        var rest = settings.Without(Protections);
        return found.Length == 0 || rest.Find("data") is not null
            ? rest
            : rest.With("data", new ScalarNode(settings.At, "follow", ScalarForm.Quoted));
    }

    private MappingNode WithoutHighPriority(MappingNode settings)
    {
        if (PriorityNames.Parse(ComposeMerge.Text(settings, "priority")) != ServicePriority.High)
            return settings;
        changes.Drop("high priority");
        return settings.With("priority", new ScalarNode(settings.At, ServicePriority.Normal.ToWireName(), ScalarForm.Quoted));
    }

    private MappingNode WithoutCertificate(MappingNode route)
    {
        if (route.Find("certificate") is null)
            return route;
        changes.Replace(PreviewRoutePlan.Certificates);
        secrets.UnionWith([ComposeMerge.Text(route, "certificate"), ComposeMerge.Text(route, "key")]);
        return route.Without("certificate", "key");
    }
}
