using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Recovery;

namespace Orchestrator.Tests.Unit.Worker.Engine.Recovery;

public sealed class ContainerStopsTests : IDisposable
{
    private readonly DirectoryInfo records = Directory.CreateTempSubdirectory("orch-stops-");
    private readonly FakeRuntime runtime = new();

    public void Dispose() => records.Delete(recursive: true);

    [Fact]
    public async Task Each_container_gets_its_own_signal_and_its_time()
    {
        await StartAsync("quick", new ContainerConfig { StopSignal = "SIGINT" });
        await StartAsync("slow", new ContainerConfig { StopSignal = "SIGUSR1", StopTimeout = 0 });
        await StartAsync("build", config: null);
        runtime.Ignored.Add(10);

        await ContainerStops.RunAsync(runtime, records.FullName, TimeProvider.System, TestContext.Current.CancellationToken);

        Assert.Equal([("build", 15), ("quick", 2), ("slow", 10)], runtime.Signals.OrderBy(s => s.Id, StringComparer.Ordinal));
        var left = Assert.Single(await runtime.ListAsync(TestContext.Current.CancellationToken), c => c.Exit is null);
        Assert.Equal("slow", left.Id);
    }

    private async Task StartAsync(string id, ContainerConfig? config)
    {
        if (config is not null)
        {
            var directory = new ContainerDirectory(records.FullName, id);
            directory.Create();
            directory.Write(
                new StoredContainer
                {
                    Id = id, Name = id, Created = DateTimeOffset.UnixEpoch, ImageId = "sha256:0", Config = config,
                    HostConfig = new HostConfig(),
                });
        }
        var request = new LaunchRequest
        {
            Id = id, Spec = new OciSpec(), Root = new OverlayRoot { LowerLayers = ["/"], Upper = "", Work = "", Merged = "" },
            Log = new LogTarget { Path = "/dev/null" },
        };
        await runtime.StartAsync(request, TestContext.Current.CancellationToken);
    }
}
