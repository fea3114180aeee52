using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Tests.Doubles;

/// <summary>Compares what the control plane keeps up to date by differences with what is made from nothing.</summary>
internal static class ReferenceChecks
{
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
            Nodes = state.Nodes, Services = state.Services, Tasks = TaskTable.Empty.SetItems(state.Tasks.Scan()),
        };
        var (kept, fresh) = (Entries(state).ToList(), Entries(made).ToList());
        var at = kept.Zip(fresh).TakeWhile(pair => pair.First.Index == pair.Second.Index && IsSame(pair.First.Entry, pair.Second.Entry))
            .Count();
        if (at < Math.Max(kept.Count, fresh.Count))
        {
            throw new InvalidOperationException(
                $"an index is wrong at entry {state.Index}: it has {kept.ElementAtOrDefault(at)}, not {fresh.ElementAtOrDefault(at)}");
        }
    }

    internal static string Describe(IEnumerable<Command> commands) =>
        string.Join(" ", commands.Select(c => JsonSerializer.Serialize(c, StateJson.Command)));

    private static bool IsSame(object a, object b) => a is ValueType ? a.Equals(b) : ReferenceEquals(a, b);

    private static IEnumerable<(string Index, object Entry)> Entries(ClusterState state) =>
    [
        .. state.Tasks.ByService.SelectMany(service => Entries(service.Value).Prepend(("services", service.Key))),
        .. state.Tasks.ByNode.SelectMany(node =>
            List("tasks by node", node.Value.Tasks.Values).Prepend(("usage", (node.Key, node.Value.Usage)))),
        .. state.Tasks.ByNetwork.SelectMany(network => List("held addresses", network.Value.Held)
            .Concat(List("addresses by age", network.Value.ByAge)).Prepend(("networks", (network.Key, network.Value.Count)))),
        .. List("tasks by state", state.Tasks.ByState),
        .. Maps(state.NodeIndex),
        .. Maps(state.ServiceIndex),
    ];

    private static IEnumerable<(string, object)> Entries(ServiceTasks tasks) =>
    [
        .. List("slots", tasks.Slots.Keys),
        .. List("tasks by slot", tasks.Slots.Values.SelectMany(slot => slot)),
        ("counts", tasks.Counts),
        .. List("templates", tasks.Templates.Select(t => (Id: RuntimeHelpers.GetHashCode(t.Template), t))
            .OrderBy(t => t.Id).ThenBy(t => t.t.JobIteration)),
        .. Maps(tasks).Where(entry => entry.Item1 != nameof(ServiceTasks.Slots)),
    ];

    /// <summary>The entries of every map of an index, so that a map that is added to it is checked without a line here.</summary>
    private static IEnumerable<(string, object)> Maps<T>(T index) =>
        MapsOf<T>.Properties.SelectMany(map => List(map.Name, ((IEnumerable)map.GetValue(index)!).Cast<object>()));

    private static IEnumerable<(string, object)> List<T>(string index, IEnumerable<T> entries) where T : notnull =>
        entries.Select(entry => (index, (object)entry));

    private static class MapsOf<T>
    {
        internal static readonly PropertyInfo[] Properties =
        [
            .. typeof(T).GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .Where(p => p.PropertyType.IsGenericType && p.PropertyType.GetGenericTypeDefinition() == typeof(BTreeMap<,>)),
        ];
    }
}
