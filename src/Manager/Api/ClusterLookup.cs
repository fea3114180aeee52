using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Finds the cluster's objects by full id, name or unambiguous prefix, else 404 or 400.</summary>
internal static class ClusterLookup
{
    /// <summary>Host names have no index, so any reference but a full id passes over the nodes.</summary>
    internal static Node Node(ClusterState state, string reference) => state.Nodes.GetValueOrDefault(new(reference))
        ?? ObjectLookup.Find(state.Nodes.Values, reference, "node", n => n.Id.Value, n => n.Description?.Hostname);

    internal static Service Service(ClusterState state, string reference) => ObjectLookup.Find(
        Candidates(ServicesWithIdPrefix(state, reference).Where(s => !s.PendingDelete), state.ServiceIndex.Named(reference)),
        reference, "service", s => s.Id.Value, s => s.Spec.Name);

    /// <summary>A task by id, or by <c>NAME.SLOT</c> when one such task is wanted to run, or by <c>NAME.SLOT.ID</c>.</summary>
    internal static ServiceTask Task(ClusterState state, string reference)
    {
        var candidates = state.Tasks.WithIdPrefix(reference).Concat(TasksNamed(state, reference));
        return ObjectLookup.TryFind(candidates, reference, "task", t => t.Id.Value, TaskText.Name)
            ?? ObjectLookup.Find(candidates.Where(t => t.IsLive), reference, "task", t => t.Id.Value, TaskText.ShortName);
    }

    internal static Network? Network(IEnumerable<Network> networks, string reference) =>
        ObjectLookup.TryFind(networks, reference, "network", n => n.Id.Value, n => n.Name);

    /// <summary>A secret or a config.</summary>
    /// <param name="named">The one whose name is the reference, if any.</param>
    internal static T Payload<T>(BTreeMap<string, T> all, T? named, string reference, string noun) where T : StoredPayload
    {
        var begun = all.From(reference).Select(p => p.Value).TakeWhile(p => p.Id.StartsWith(reference, StringComparison.Ordinal));
        return ObjectLookup.Find(Candidates(begun, named), reference, noun, p => p.Id, p => p.Content.Name);
    }

    /// <summary>All services but those being removed: clients no longer see them while their tasks stop.</summary>
    internal static IEnumerable<Service> VisibleServices(ClusterState state) => state.Services.Values.Where(s => !s.PendingDelete);

    /// <summary>Also those that are being removed.</summary>
    internal static IEnumerable<Service> ServicesWithIdPrefix(ClusterState state, string prefix) =>
        state.Services.From(new(prefix)).Select(s => s.Value).TakeWhile(s => s.Id.Value.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The service with this name, and those that had it and are being removed.</summary>
    internal static IEnumerable<Service> ServicesNamed(ClusterState state, string name) =>
        Candidates(state.ServiceIndex.Removing.Values.Where(s => s.Spec.Name == name), state.ServiceIndex.Named(name));

    /// <summary>The tasks that are called <c>NAME.SLOT</c>, or the one that is called <c>NAME.SLOT.ID</c>.</summary>
    internal static IEnumerable<ServiceTask> TasksNamed(ClusterState state, string name)
    {
        var dot = name.LastIndexOf('.');
        if (dot < 0)
            return [];
        var last = name[(dot + 1)..];
        if (state.Tasks.Find(new(last)) is { } task && TaskText.Name(task) == name)
            return [task];
        SlotId slot = int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? new(number) : new(0, new(last));
        return ServicesNamed(state, name[..dot]).SelectMany(s => state.Tasks.InSlot(s.Id, slot)).Where(t => TaskText.ShortName(t) == name);
    }

    private static IEnumerable<T> Candidates<T>(IEnumerable<T> others, T? named) where T : class =>
        named is null ? others : others.Where(other => !ReferenceEquals(other, named)).Append(named);
}
