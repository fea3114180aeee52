using Orchestrator.Manager.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class MessageSplitterTests
{
    private const int LabelBytes = 6 << 20;
    private readonly Scene scene = new();

    [Fact]
    public void Tasks_with_large_labels_come_in_parts_and_reach_the_agent_as_one_complete_set()
    {
        var session = StoreLargeService();
        var message = session.Next()!;
        Assert.Equal((true, 13), (message.Complete, message.Tasks.Count));
        Assert.All(session.Parts, part => Assert.InRange(ModelJson.Write(part).Length, 0, LabelBytes + MessageParts.MaxBytes));
    }

    [Fact]
    public void Large_differences_of_tables_come_in_parts_with_the_same_result()
    {
        var (assembler, splitter) = (new AssignmentAssembler(), new MessageSplitter());
        var (old, now) = (Tables("old"), Tables("new"));
        Send(new() { Added = old.Endpoints }, new() { Added = old.Overlay });
        var names = old.Endpoints with { Names = [.. old.Endpoints.Names.Select(name => name with { Addresses = [] })] };
        var message = Send(new() { Removed = names, Added = now.Endpoints }, new() { Removed = old.Overlay, Added = now.Overlay });
        Assert.Equal(ModelJson.Write(now.Endpoints), ModelJson.Write(message.Endpoints!));
        Assert.Equal(ModelJson.Write(now.Overlay), ModelJson.Write(message.Overlay!));

        Assignments Send(EndpointChanges endpoints, OverlayChanges overlay)
        {
            var parts = splitter.Split(
                new() { SessionId = "s", Sequence = 1, EndpointChanges = endpoints, OverlayChanges = overlay }, scene.State);
            Assert.InRange(parts.Count, 5, 20);
            return parts.ConvertAll(assembler.Assemble)[^1];
        }

        static (EndpointTable Endpoints, OverlayTable Overlay) Tables(string age)
        {
            var ids = Enumerable.Range(0, 25_000).Select(i => $"{i:d5}").ToList();
            var names = ids.ConvertAll(id => new NamedEndpoint { NetworkId = new("n"), Name = id, Addresses = [age] });
            return (
                new() { Version = 1, Names = names },
                new() { Port = 1, Peers = [age], Endpoints = [.. ids.Select(id => new RemoteEndpoint(new("n"), id, age))] });
        }
    }

    /// <summary>As an earlier release has stored it: this one refuses such a spec.</summary>
    private SceneSession StoreLargeService()
    {
        var large = scene.Create(Scene.Spec("large", 12));
        scene.Create(Scene.Spec("small"));
        scene.Settle();
        var service = scene.State.Services[large];
        var spec = service.Spec with { Labels = new Dictionary<string, string> { ["a"] = new('x', LabelBytes) } };
        var state = scene.State with { Services = scene.State.Services.SetItem(large, service with { Spec = spec }) };
        return new DispatchScene(() => state).Open(new NodeId("node-1"));
    }
}
