using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>One term of a leader's dispatch state, with a session for every node that a test reads from.</summary>
internal sealed class DispatchScene(Func<ClusterState> current)
{
    private readonly Dictionary<NodeId, SceneSession> sessions = [];

    internal DispatchScene(Scene scene) : this(() => scene.State)
    {
    }

    internal DispatchState Dispatch { get; } = new(NullLogger.Instance);

    internal TimeSpan Now { get; set; }

    internal SceneSession this[int node] => this[new NodeId($"node-{node}")];

    internal SceneSession this[NodeId node] => sessions.GetValueOrDefault(node) ?? Open(node);

    internal SceneSession Open(NodeId node, FormerTables? former = null)
    {
        var request = new SessionRequest
        {
            NodeId = node, Description = new(), Tables = former?.Digest(),
        };
        return sessions[node] = new(this, Dispatch.Open("s", ModelJson.Read<SessionRequest>(ModelJson.Write(request))), former);
    }

    /// <summary>Returns the number of steps.</summary>
    internal int Advance() => Dispatch.Advance(current(), Now).Count();

    /// <summary>Every member reads its messages and confirms them. Returns the nodes that were marked.</summary>
    internal List<NodeId> Synchronize()
    {
        Advance();
        var marked = current().Nodes.Keys.Where(node => this[node].Feed.IsMarked).ToList();
        for (var round = 0; round < 2; round++) // the second one carries the stops that have waited
        {
            foreach (var session in sessions.Values)
            {
                session.Next();
                session.Confirm();
            }
        }

        return marked;
    }

    /// <summary>Sets a node's cluster address, and so its data address.</summary>
    internal static void Register(Scene scene, int node, string? address = null, string? key = null) => scene.Do(
        new Orchestrator.Manager.State.Commands.RegisterNode(
            new($"node-{node}"), Scene.NodeOf(node).Description! with { TunnelKey = key },
            address ?? $"198.18.{node / 250}.{1 + (node % 250)}:2377") { At = scene.Now });
}

/// <summary>A node's end of a session. Messages pass through JSON, and only a marked feed is asked for them.</summary>
internal sealed class SceneSession(DispatchScene scene, NodeFeed feed, FormerTables? former = null)
{
    private readonly AssignmentAssembler assembler = new(former);
    private readonly ProxyChangeSet proxy = new();
    private ulong sequence = NodeFeed.OpeningSequence;

    internal NodeFeed Feed { get; } = feed;
    internal EndpointTable Endpoints { get; private set; } = new() { Version = 0 };
    internal OverlayTable Overlay { get; private set; } = new() { Port = 0 };
    internal FormerTables Tables => new(Endpoints, Overlay);
    internal RegistryTable? Registry { get; private set; }
    internal AccessTable Access { get; private set; } = AccessTable.Empty;
    internal ProxyChanges Proxy => proxy.ToChanges();
    internal Dictionary<TaskId, TaskState> DesiredStates { get; } = [];

    /// <summary>The messages of the last <see cref="Next"/> that had any, as they were sent.</summary>
    internal IReadOnlyList<Assignments> Parts { get; private set; } = [];

    /// <summary>Takes the pending messages and returns the last one as the agent gets it; null if no message is pending.</summary>
    internal Assignments? Next()
    {
        scene.Advance();
        if (!Feed.IsMarked || Feed.Take() is not { Count: > 0 } parts)
            return null;
        Parts = parts;
        Assignments? message = null;
        foreach (var part in parts)
        {
            Assert.Equal(++sequence, part.Sequence);
            message = assembler.Assemble(ModelJson.Read<Assignments>(ModelJson.Write(part)));
            (Endpoints, Overlay, Registry) = (message.Endpoints ?? Endpoints, message.Overlay ?? Overlay, message.Registry ?? Registry);
            Access = message.Access ?? Access;
            proxy.Add(message.Proxy ?? new());
            foreach (var task in message.Tasks)
                DesiredStates[task.Task.Id] = task.Task.DesiredState;
            foreach (var id in message.RemovedTasks)
                DesiredStates.Remove(id);
        }

        return message;
    }

    internal void Confirm() => scene.Dispatch.Stops.Confirm(Feed.Node.Id, sequence);
}
