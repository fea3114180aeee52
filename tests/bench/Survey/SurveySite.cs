using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Network;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>A manager and a worker of orch, the same of Docker, and a browser. Docker and the browser start on demand.</summary>
internal sealed class SurveySite : IAsyncDisposable
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("orch-survey-");
    private HostPair? dockerHosts;
    private SurveyShell? docker;
    private int folders;

    private SurveySite(BenchLab lab)
    {
        File.CreateSymbolicLink(Path.Combine(home.CreateSubdirectory("bin").FullName, "orch"), OrchBinary.Path);
        (Lab, Orch, Browser) = (lab, new(lab.Socket("host1"), home.FullName), new(lab.Socket("host1")));
    }

    internal BenchLab Lab { get; }

    internal SurveyShell Orch { get; }

    internal SurveyBrowser Browser { get; }

    internal EngineDriver Api => Orch.Api;

    internal static async Task<SurveySite> StartAsync() => new(await BenchLab.UpAsync(hosts: 2, managers: 1, OrchBinary.Path, "survey"));

    /// <summary>The lab's hosts see the folder too.</summary>
    internal string CreateFolder() => home.CreateSubdirectory($"scene{++folders}").FullName;

    /// <summary>Both of Docker's hosts get the lab's image.</summary>
    internal async Task<SurveyShell> StartDockerAsync()
    {
        if (docker is not null)
            return docker;
        dockerHosts = await HostPair.StartAsync("survey-docker", ServiceStart.DockerDaemon);
        foreach (var host in (PeerDaemon[])[dockerHosts.First, dockerHosts.Second])
            await Orch.RunAsync(home.FullName, $"orch save busybox:latest | docker -H unix://{host.Socket} load");
        return docker = new(dockerHosts.First.Socket, home.FullName);
    }

    public async ValueTask DisposeAsync()
    {
        await using (Lab)
        await using (dockerHosts)
        await using (docker)
        await using (Orch)
            await Browser.DisposeAsync();
        home.Delete(recursive: true);
    }
}
