using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Divides a message to a node into parts of a limited size, numbered from the message's own number.</summary>
internal sealed class MessageSplitter
{
    /// <summary>The limit for each list of a part: tasks, secrets, configs and the lists of the tables. A larger item goes alone.</summary>
    internal const int MaxBytes = 2 << 20;

    /// <summary>An older node needs all its tasks in one message. This leaves space for its tables below the transport's 64 MiB.</summary>
    internal const int MaxCompleteBytes = 48 << 20;

    // Generous sizes of a task without its spec, of an entry of a table, and of an address.
    private const int TaskBytes = 1500;
    private const int EntryBytes = 200;
    private const int AddressSyntaxBytes = 5;

    /// <summary>The sizes of specs and of services' labels. Tasks share these, so each is measured once.</summary>
    private readonly ConditionalWeakTable<object, StrongBox<int>> sizes = [];

    /// <summary>For a node that joins the parts with an <see cref="AssignmentAssembler"/>.</summary>
    internal List<Assignments> Split(Assignments message, ClusterState state)
    {
        var (parts, part) = (new List<Assignments>(), Part(message));
        message = SplitPayloads(message, parts);
        message = message with { Tasks = Last(message.Tasks, t => Bytes(t, state), some => parts.Add(part with { Tasks = some })) };
        if (message.Volumes is { } volumes)
            message = message with { Volumes = Last(volumes, Bytes, some => parts.Add(part with { Volumes = some })) };
        message = SplitProxy(message, parts);
        if (message.EndpointChanges is { } endpoints)
        {
            // All removals are applied before the first addition.
            var none = new EndpointTable { Version = endpoints.Added.Version };
            var before = parts.Count;
            var removed = Last(endpoints.Removed ?? none, some => Add(some, none));
            var additions = new List<EndpointTable>();
            var added = Last(endpoints.Added, additions.Add);
            if (parts.Count > before || additions.Count > 0)
            {
                Add(removed, none);
                additions.ForEach(some => Add(null, some));
                message = message with { EndpointChanges = new() { Added = added } };
            }

            void Add(EndpointTable? less, EndpointTable more) =>
                parts.Add(part with { EndpointChanges = new() { Removed = less, Added = more } });
        }

        if (message.OverlayChanges is { } overlay)
            message = message with { OverlayChanges = Last(overlay, part, parts) };
        return Number(parts, message);
    }

    /// <summary>
    /// An older node reads no tasks in partial messages, so further tasks follow in messages of their own. It removes the tasks that a
    /// complete message lacks: if they cannot all be in it, those that it has begun go first, and the small ones before the large.
    /// </summary>
    internal List<Assignments> SplitForOlderNode(Assignments message, ClusterState state)
    {
        var (parts, max) = (new List<Assignments>(), message.Complete ? MaxCompleteBytes : MaxBytes);
        message = SplitPayloads(message, parts);
        if (message.Tasks.Sum(task => Bytes(task, state)) <= max)
            return Number(parts, message);
        var tasks = message.Tasks.OrderBy(t => t.Task.Status.State.IsTerminal()).ThenBy(t => t.Task.Status.State == TaskState.Assigned)
            .ThenBy(t => Bytes(t, state)).ToList();
        var first = SortedLists.Chunk(tasks, task => Bytes(task, state), max)[0];
        parts.Add(message with { Tasks = first });
        parts.AddRange(SortedLists.Chunk(tasks.Skip(first.Count), task => Bytes(task, state), MaxBytes)
            .Select(some => Part(message) with { Partial = false, Tasks = some }));
        return Number(parts[..^1], parts[^1]);
    }

    private static Assignments Part(Assignments message) =>
        new() { SessionId = message.SessionId, Sequence = message.Sequence, Partial = true };

    private static List<Assignments> Number(List<Assignments> parts, Assignments last) =>
        parts.Count == 0 ? [last] : [.. parts.Append(last).Select((part, at) => part with { Sequence = part.Sequence + (ulong)at })];

    private static Assignments SplitPayloads(Assignments message, List<Assignments> parts) => message with
    {
        Secrets = Last(message.Secrets, p => EntryBytes + p.Data.Length, some => parts.Add(Part(message) with { Secrets = some })),
        Configs = Last(message.Configs, p => EntryBytes + p.Data.Length, some => parts.Add(Part(message) with { Configs = some })),
    };

    private static Assignments SplitProxy(Assignments message, List<Assignments> parts)
    {
        var (part, first) = (Part(message), parts.Count);
        var proxy = message.Proxy is not { } all ? null : all with
        {
            Routes = Last(all.Routes, r => ModelJson.Write(r).Length, some => parts.Add(part with { Proxy = new() { Routes = some } })),
            Certificates = Last(all.Certificates, c => EntryBytes + (c.Chain?.Length ?? 0) + (c.Key?.Length ?? 0),
                some => parts.Add(part with { Proxy = new() { Certificates = some } })),
        };
        var backends = Last(message.BackendChanges, b => (long)EntryBytes * (1 + b.Added.Count + b.Removed.Count),
            some => parts.Add(part with { BackendChanges = some }));
        if (proxy is not { Complete: true } || parts.Count == first)
            return message with { Proxy = proxy, BackendChanges = backends };

        // The table is emptied before its first part, not after it.
        parts.Insert(first, part with { Proxy = new() { Complete = true } });
        return message with { Proxy = proxy with { Complete = false }, BackendChanges = backends };
    }

    /// <summary>Returns the last chunk of the items, and passes those before it to <paramref name="send"/>.</summary>
    private static IReadOnlyList<T> Last<T>(IReadOnlyList<T> items, Func<T, long> bytes, Action<IReadOnlyList<T>> send)
    {
        if (items.Count <= 1)
            return items;
        var chunks = SortedLists.Chunk(items, bytes, MaxBytes);
        chunks[..^1].ForEach(chunk => send(chunk));
        return chunks[^1];
    }

    private static EndpointTable Last(EndpointTable table, Action<EndpointTable> send) => table with
    {
        Ports = Last(table.Ports, p => Bytes(p.Backends), some => send(new() { Version = table.Version, Ports = some })),
        Names = Last(table.Names, n => Bytes(n.Addresses), some => send(new() { Version = table.Version, Names = some })),
        VirtualAddresses = Last(
            table.VirtualAddresses, v => Bytes(v.Backends), some => send(new() { Version = table.Version, VirtualAddresses = some })),
    };

    /// <summary>No endpoint or path is both removed and added, so their order does not matter.</summary>
    private static OverlayChanges Last(OverlayChanges changes, Assignments part, List<Assignments> parts)
    {
        var none = new OverlayTable { Port = 0 };
        return new()
        {
            Removed = changes.Removed is { } removed ? Rest(removed, some => new() { Removed = some, Added = none }) : null,
            Added = Rest(changes.Added, some => new() { Added = some }),
        };

        OverlayTable Rest(OverlayTable table, Func<OverlayTable, OverlayChanges> wrap) => table with
        {
            Paths = Last(table.Paths, _ => EntryBytes, some => parts.Add(part with { OverlayChanges = wrap(none with { Paths = some }) })),
            Endpoints = Last(
                table.Endpoints, _ => EntryBytes, some => parts.Add(part with { OverlayChanges = wrap(none with { Endpoints = some }) })),
        };
    }

    private static long Bytes(IReadOnlyList<string> addresses) =>
        EntryBytes + addresses.Sum(address => address.Length + (long)AddressSyntaxBytes);

    /// <summary>Base64 makes the secrets a third larger.</summary>
    private static long Bytes(VolumeAssignment assignment) => TaskBytes + ModelJson.Write(assignment.Volume).Length
        + (2L * ((assignment.BackupPassword?.Data.Length ?? 0) + (assignment.BackupEnv?.Data.Length ?? 0)));

    private long Bytes(TaskAssignment assignment, ClusterState state) =>
        TaskBytes + sizes.GetValue(assignment.Task.Spec, spec => new(ModelJson.Write((TaskSpec)spec).Length)).Value
        + (assignment.ServiceLabels.Count == 0 ? 0L : sizes.GetValue(state.Services[assignment.Task.ServiceId].Spec, LabelBytes).Value);

    private static StrongBox<int> LabelBytes(object spec) =>
        new(ModelJson.Write((ServiceSpec)spec with { TaskTemplate = new() }).Length);
}
