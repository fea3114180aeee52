using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Masking;

/// <summary>The stored values that outputs hide: the present ones, and those with which the kept versions were deployed.</summary>
public sealed class ClusterMasks
{
    /// <summary>Each deploy makes new histories, so the masks are made again for a deploy, and not for each change of a task.</summary>
    private static readonly ConditionalWeakTable<object, ClusterMasks> Known = [];

    private readonly object variables;
    private readonly Dictionary<string, List<KeyValuePair<string, string>>> values = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ValueMask> masks = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<TaskSpec, List<string>> inSpecs = [];

    /// <summary>A version of the nodes with the host names that the masks know. Any such version will do, so a race does no harm.</summary>
    private BTreeMap<NodeId, Node> nodes;

    private ClusterMasks(ClusterState state)
    {
        (variables, nodes) = (state.StackEnvs, state.Nodes);
        var names = new Lazy<string>(() => string.Join('\0', ListNames(state)));
        foreach (var stack in state.StackEnvs.Keys.Union(state.StackHistories.Keys, StringComparer.Ordinal))
        {
            var present = EnvironmentList.ByName(state.StackEnvs.GetValueOrDefault(stack)?.Env ?? []);
            if (MaskedValuePlan.Choose(present.Concat(DeployedValues.List(state, stack)), names) is [_, ..] chosen)
                values[stack] = chosen;
        }
    }

    /// <summary>For a reader of all stacks.</summary>
    internal ValueMask All => field ??= OfStacks([.. values.Keys]);

    public static ClusterMasks For(ClusterState state)
    {
        if (Known.TryGetValue(state.StackHistories, out var known) && known.Fits(state))
            return known;
        var made = new ClusterMasks(state);
        Known.AddOrUpdate(state.StackHistories, made);
        return made;
    }

    /// <summary>A deployer's mask has only its own stacks. Another stack's value in it would confirm a guess of that value.</summary>
    /// <param name="user">Null: an admin.</param>
    public ValueMask OfUser(UserSpec? user) => user is { Role: UserRole.Deployer } ? OfStacks([.. values.Keys.Where(user.HasStack)]) : All;

    /// <summary>For a text that the stack's deployers read.</summary>
    internal ValueMask OfStack(string? stack) => stack is not null && values.ContainsKey(stack) ? OfStacks([stack]) : ValueMask.None;

    /// <summary>The values that a node gets with the spec anyway, as <c>NAME=VALUE</c>; null if it has none.</summary>
    internal IReadOnlyList<string>? ListIn(string? stack, TaskSpec spec) =>
        values.TryGetValue(stack ?? "", out var own) && inSpecs.GetValue(spec, _ => Find(own, spec)) is [_, ..] found ? found : null;

    /// <summary>Of the nodes, only the host names count.</summary>
    private bool Fits(ClusterState state)
    {
        var (known, next) = (nodes, state.Nodes);
        if (!ReferenceEquals(variables, state.StackEnvs))
            return false;
        if (next.ChangesSince(known).Any(change => change.Before?.Description?.Hostname != change.After?.Description?.Hostname))
            return false;
        nodes = next;
        return true;
    }

    private ValueMask OfStacks(List<string> stacks) => stacks.Count == 0
        ? ValueMask.None
        : masks.GetOrAdd(string.Join(' ', stacks), _ => ValueMask.Combine(stacks.ToDictionary(stack => stack, stack => values[stack])));

    private static List<string> Find(List<KeyValuePair<string, string>> values, TaskSpec spec)
    {
        var json = Encoding.UTF8.GetString(ModelJson.Write(spec));
        return
        [
            .. from pair in values
               where json.Contains(ValueForms.InJson(pair.Value), StringComparison.Ordinal)
               select $"{pair.Key}={pair.Value}",
        ];
    }

    private static IEnumerable<string?> ListNames(ClusterState state) =>
    [
        .. state.Services.Values.SelectMany(service => ListNames(service.Spec)),
        .. state.Nodes.Values.Select(node => node.Description?.Hostname),
        .. state.Networks.Values.Select(network => network.Name),
        .. state.Secrets.Values.Select(secret => secret.Spec.Name),
        .. state.Configs.Values.Select(config => config.Spec.Name),
        .. state.Volumes.Keys,
        .. state.RouteIndex.ByHost.Keys,
    ];

    private static IEnumerable<string?> ListNames(ServiceSpec spec) =>
    [
        spec.Name, spec.TaskTemplate.ContainerSpec?.Image.Split('@')[0],
        .. spec.TaskTemplate.ContainerSpec?.Mounts.Where(mount => mount.Type == "volume").Select(mount => mount.Source) ?? [],
    ];
}
