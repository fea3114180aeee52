using Orchestrator.Cli.Compose.Questions;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>Names the stacks whose next deploy this release treats in another way than the last, as far as their specs show it.</summary>
internal static class ChangedDefaultsPlan
{
    /// <summary>Each is a line of docs/upgrade.md.</summary>
    private static readonly (string Change, Func<List<ServiceSpec>, bool> Concerns)[] Changes =
    [
        ("is refused while a backup would leave out a path of a node", stack => stack.Exists(HasBackup) && stack.Exists(WritesNodePath)),
        ("is refused when it would upload a file from outside the project", stack => stack.Exists(MountsOutside)),
        ("asks about an unset secret variable, if the empty one is that", stack => stack.Exists(HasEmptySecret)),
        ("asks about a Sentinel that sees virtual addresses", stack => SentinelQuestionPlan.List(stack).Any()),
        ("starts a routed service without data before it stops the old task", stack => stack.Exists(StartsFirst)),
        ("restarts a service without \"restart\" that exits with 0 after its deploy", stack => stack.Exists(EndsInSwarm)),
        ("applies the keys that Swarm ignores, such as container_name", stack => stack.Exists(IgnoresKeys)),
        ("asks to move its services to one node, because one has docker.sock", stack => stack.Count > 1 && stack.Exists(LacksGroup)),
        ("admits only private addresses at a database's published port", stack => stack.Exists(OpensDatabase)),
    ];

    internal static IEnumerable<string> List(IEnumerable<ServiceSpec> services)
    {
        var stacks = services.Where(spec => spec.Labels.ContainsKey(StackSpec.NamespaceLabel))
            .GroupBy(spec => spec.Labels[StackSpec.NamespaceLabel], (name, specs) => (Name: name, Specs: specs.ToList()))
            .OrderBy(stack => stack.Name, StringComparer.Ordinal).ToList();
        return from change in Changes
               let names = stacks.Where(stack => change.Concerns(stack.Specs)).Select(stack => stack.Name).ToList()
               where names.Count > 0
               select $"The next deploy of {string.Join(", ", names)} {change.Change}.";
    }

    private static IReadOnlyList<Mount> MountsOf(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec?.Mounts ?? [];

    private static bool OpensDatabase(ServiceSpec spec) =>
        (spec.EndpointSpec?.Ports ?? []).Any(port => port.Allow.Count == 0 && AllowedClients.NeedsAddressToOpen(port));

    private static bool HasBackup(ServiceSpec spec) => MountsOf(spec).Any(mount => VolumeMounts.Policy(mount).Backup is not null);

    private static bool WritesNodePath(ServiceSpec spec) =>
        NodePaths.Written(spec.TaskTemplate).Except(NodePaths.ListLocal(spec.Labels), StringComparer.Ordinal).Any();

    private static bool MountsOutside(ServiceSpec spec) =>
        MountsOf(spec).Any(mount => MountRecords.From(spec.Name, mount)?.Source is ['~', ..]);

    private static bool HasEmptySecret(ServiceSpec spec) =>
        (spec.TaskTemplate.ContainerSpec?.Env ?? []).Any(variable => variable.Split('=', 2) is [var name, ""] && SecretNames.IsSecret(name));

    private static bool EndsInSwarm(ServiceSpec spec) => !Dialect.Of(spec.Labels).LeavesEnded
        && ComposeRules.Has(spec.Labels, ComposeRules.OneShot) && !ComposeRules.Has(spec.Labels, ComposeRules.Recycled);

    private static bool IgnoresKeys(ServiceSpec spec) => !spec.Mode.IsJob && !ComposeRules.Has(spec.Labels, ComposeRules.Keys);

    private static bool LacksGroup(ServiceSpec spec) => Dialect.Of(spec.Labels).AssumesOneHost && !spec.Mode.IsGlobal
        && NodePaths.FindSocket(spec) is not null && !PlacementGroup.ListMovable(spec).Any();

    private static bool StartsFirst(ServiceSpec spec) => spec.UpdateConfig?.Order is null or "" && spec.Labels.ContainsKey(Dialect.Label)
        && RouteLabels.Effective(spec, null).Routes.Count > 0 && !DataServices.MayWrite(MountsOf(spec));
}
