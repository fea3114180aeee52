using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class RecordModeTests
{
    [Fact]
    public async Task Only_the_daemons_account_reads_the_records_with_a_tasks_environment()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "the task runs");

        var container = Path.GetDirectoryName(node.Host.Runtime.Requests[node.ContainerOf(1)].Root.Upper)!;
        Assert.Equal(AtomicFile.OwnerOnly, File.GetUnixFileMode(Path.Combine(container, "config.json")));
        Assert.Equal(AtomicFile.OwnerOnly, File.GetUnixFileMode(Path.Combine(node.Host.Root, "agent", "task1.json")));
    }
}
