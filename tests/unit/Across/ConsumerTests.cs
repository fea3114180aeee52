using System.Net.Sockets;
using System.Text;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Manager;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Cli.Commands;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>
/// The deploy's wait, <c>orch problems</c>, <c>orch top</c>, the dashboard, alerts and metrics all show what the manager finds.
/// </summary>
public sealed class ConsumerTests
{
    public static TheoryData<string> Names => [.. Faults.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task All_consumers_name_the_same_problems_and_none_after_the_repair(string name)
    {
        var (scene, fault) = (new ProblemScene(nodes: 3), Faults.All[name]);
        await using var engine = await scene.ServeAsync();
        var repair = fault.Begin(scene);
        scene.RunFor(70);
        await AssertAllShowAsync(scene, engine, fault.Problems, fault.Verdict);

        repair();
        scene.Obey(400);
        await AssertAllShowAsync(scene, engine, [], null);
    }

    private static async Task AssertAllShowAsync(ProblemScene scene, FakeEngine engine, string[] expected, ProblemType? verdict)
    {
        var listed = await engine.RunAsync("problems", "--format", "{{.Code}} {{.Subject}}");
        AssertSame("orch problems", listed.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal((expected.Length > 0 ? 1 : 0, ""), (listed.Code, listed.Error));

        var watched = (await WatchAsync(engine, "problems=1")).Problems!.Where(problem => problem.NeedsPerson).ToList();
        AssertSame("the dashboard", watched.Select(problem => $"{problem.Code} {problem.Subject}"));

        var table = (await engine.RunAsync("top")).Out.Split("\n\n")[1].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            watched.Select(ProblemText.Name), table.Where(line => line != "Nothing fails.").Skip(1).Select(row => row.Split("  ")[0]));

        AssertSame("the alerts", scene.Scene.State.Alerts.Values.Select(alert => $"{alert.Code} {alert.Name}"));

        var metrics = new MetricList();
        ManagerMetrics.Problems(metrics, scene.Node.Problems.Report().Problems);
        AssertSame("the metrics", metrics.All.SelectMany(m => m.Points).Where(point => point.Labels.All(label => label.Value != "effect"))
            .Select(point => $"{point.Labels[0].Value} {point.Labels[2].Value}"));

        // The wait ends with the verdict. Only a problem of the service's own change fails it.
        var services = ModelJson.Read<IReadOnlyList<Service>>((await scene.SendAsync("GET", "/services?status=true")).Bytes);
        Assert.All(services.Select(service => service.ServiceStatus!.Verdict!), found => Assert.Equal(
            (verdict is null ? VerdictState.Running : VerdictState.Failed, verdict?.Code), (found.State, found.Problem?.Code)));
        Assert.True(verdict is null || scene.Node.Problems.Report().Problems.Any(problem => problem.Type == verdict));

        void AssertSame(string consumer, IEnumerable<string> shown) =>
            Assert.Equal(
                $"{consumer}: {string.Join(", ", expected)}", $"{consumer}: {string.Join(", ", shown.Order(StringComparer.Ordinal))}");
    }

    /// <summary>The first line of a watch.</summary>
    private static async Task<WatchedChanges> WatchAsync(FakeEngine engine, string query)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(engine.Socket), TestContext.Current.CancellationToken);
        using var client =
            new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(new NetworkStream(socket)) });
        using var lines =
            new StreamReader(await client.GetStreamAsync($"http://orch/orch/watch?{query}", TestContext.Current.CancellationToken));
        return ModelJson.Read<WatchedChanges>(Encoding.UTF8.GetBytes((await lines.ReadLineAsync(TestContext.Current.CancellationToken))!));
    }
}
