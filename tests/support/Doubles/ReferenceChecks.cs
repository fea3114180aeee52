using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Doubles;

/// <summary>Compares what the control plane keeps up to date by differences with what is made from nothing.</summary>
internal static class ReferenceChecks
{
    private static readonly ConcurrentDictionary<Type, Action<object, object>[]> Comparisons = new();

    private static readonly MethodInfo MapComparison =
        typeof(ReferenceChecks).GetMethod(nameof(CompareField), BindingFlags.Static | BindingFlags.NonPublic)!;

    /// <summary>The full pass: plans with every key, as a new leader does, until the first turn that has commands.</summary>
    internal static Decision FullPass(ClusterState state, DateTimeOffset now, IdSource? ids = null)
    {
        var queue = new WorkQueue();
        while (true)
        {
            var decision = ControlTurn.Plan(queue, state, now, ids ?? IdSource.FromSystem);
            if (decision.Commands.Count > 0 || !queue.HasWork)
                return decision;
        }
    }

    /// <summary>For a control loop that has no key left: the full pass finds no work either, and needs to wake no earlier.</summary>
    internal static void NoWorkIsMissed(ClusterState state, DateTimeOffset now, DateTimeOffset? wakeAt)
    {
        var full = FullPass(state, now);
        if (full.Commands.Count > 0)
            throw new InvalidOperationException($"the keys missed work at entry {state.Index}: {Describe(full.Commands)}");
        if (full.WakeAt is { } due && !(wakeAt <= due))
            throw new InvalidOperationException($"the keys missed a time at entry {state.Index}: {due:O}, but the loop sleeps until {wakeAt:O}");
    }

    internal static void IndexesAreRight(ClusterState state)
    {
        var made = ClusterState.Empty with
        {
            Swarm = state.Swarm, Registry = state.Registry, Nodes = state.Nodes, Services = state.Services, Volumes = state.Volumes,
            ClusterVolumes = state.ClusterVolumes,
            Tasks = TaskTable.Empty.SetItems(state.Tasks.Scan()),
        };
        var (kept, fresh) = (state.Tasks, made.Tasks);
        Compare("tasks by service", kept.ByService, fresh.ByService, CompareServices);
        Compare("tasks by node", kept.ByNode, fresh.ByNode, (a, b) =>
            (a.Usage, a.LiveUsage) == (b.Usage, b.LiveUsage) && CompareMaps(a, b));
        Compare("tasks by network", kept.ByNetwork, fresh.ByNetwork, (a, b) => a.Count == b.Count && CompareMaps(a, b));
        Compare("tasks by cluster volume", kept.ByVolume, fresh.ByVolume, (a, b) => a == b);
        Compare("tasks by state", kept.ByState, fresh.ByState, (a, b) => a == b);
        CompareMaps(state.NodeIndex, made.NodeIndex);
        CompareMaps(state.ServiceIndex, made.ServiceIndex);
        CompareMaps(state.VolumeIndex, made.VolumeIndex);
        CompareMaps(state.ClusterVolumeIndex, made.ClusterVolumeIndex);
        CompareRoutes(state.RouteIndex, made.RouteIndex);
    }

    internal static string Describe(IEnumerable<Command> commands) =>
        string.Join(" ", commands.Select(c => StateJson.Command.WriteText(c)));

    /// <summary>Routes from labels are parsed again for the fresh index, so they are compared by their content.</summary>
    private static void CompareRoutes(RouteIndex kept, RouteIndex fresh)
    {
        Compare("routes", kept.ByService, fresh.ByService, (a, b) => a.HasSameContent(b));
        Compare("hosts", kept.ByHost, fresh.ByHost, (a, b) =>
            a.Keys.SequenceEqual(b.Keys) && a.Values.Select(routes => routes.Count).SequenceEqual(b.Values.Select(routes => routes.Count)));
        foreach (var route in kept.ByService.Values.SelectMany(service => service.All))
        {
            Require("claims", AreSame(kept.Claiming(route), fresh.Claiming(route)));
            Require("secrets", RoutedService.SecretsOf(route).All(name => AreSame(kept.UsingSecret(name), fresh.UsingSecret(name))));
        }

        static bool AreSame(IEnumerable<RoutedService> a, IEnumerable<RoutedService> b) =>
            a.Select(service => service.Id).SequenceEqual(b.Select(service => service.Id));
    }

    private static bool CompareServices(ServiceTasks a, ServiceTasks b) => a.Counts == b.Counts && CompareMaps(a, b)
        && a.Templates.Length == b.Templates.Length
        && a.Templates.All(t => b.Templates.Any(other => ReferenceEquals(t.Template, other.Template) && t == other));

    /// <summary>
    /// Compares every number and map of an index, also in nested ones, so that a new member is checked without a line here.
    /// </summary>
    private static bool CompareMaps(object a, object b)
    {
        foreach (var compare in Comparisons.GetOrAdd(a.GetType(), FindComparisons))
            compare(a, b);
        return true;
    }

    private static Action<object, object>[] FindComparisons(Type index) =>
    [
        .. index.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(field => field.FieldType switch
        {
            { IsGenericType: true } map when map.GetGenericTypeDefinition() == typeof(BTreeMap<,>) =>
                (Action<object, object>)MapComparison.MakeGenericMethod(map.GetGenericArguments()).Invoke(null, [field])!,
            var nested when IsIndex(nested) => (a, b) =>
                CompareMaps(field.GetValue(a)!, field.GetValue(b)!),
            { IsPrimitive: true } => (a, b) => Require(field.Name, Equals(field.GetValue(a), field.GetValue(b))),
            _ => null,
        }).OfType<Action<object, object>>(),
    ];

    private static Action<object, object> CompareField<TKey, TValue>(FieldInfo field) where TKey : IComparable<TKey>
    {
        var isIndex = IsIndex(typeof(TValue));
        Func<TValue, TValue, bool> areEqual = (x, y) => (x, y) switch
        {
            (ImmutableArray<ServiceTask> slot, ImmutableArray<ServiceTask> other) => slot.SequenceEqual(other),
            _ => isIndex ? CompareMaps(x!, y!) : EqualityComparer<TValue>.Default.Equals(x, y),
        };
        return (a, b) =>
            Compare(field.Name, (BTreeMap<TKey, TValue>)field.GetValue(a)!, (BTreeMap<TKey, TValue>)field.GetValue(b)!, areEqual);
    }

    private static bool IsIndex(Type type) => type.IsClass && type.Namespace == typeof(TaskTable).Namespace;

    private static void Compare<TKey, TValue>(
        string index, BTreeMap<TKey, TValue> kept, BTreeMap<TKey, TValue> fresh, Func<TValue, TValue, bool> areEqual)
        where TKey : IComparable<TKey>
    {
        Require(index, kept.Count == fresh.Count);
        if (kept.Count == 0)
            return;
        foreach (var (key, value) in kept)
            Require(index, fresh.TryGetValue(key, out var other) && areEqual(value, other));
    }

    private static void Require(string index, bool isEqual)
    {
        if (!isEqual)
            throw new InvalidOperationException($"the index {index} differs from one that is made from nothing");
    }
}
