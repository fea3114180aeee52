using System.Diagnostics;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>Runs the rows of one scene through one interface after the other. Only a row's own command is timed.</summary>
internal sealed class SceneRun(SurveySite site, Scene scene, string folder, SurveyTable table)
{
    /// <summary>A read is repeated until it has run this often, or for <see cref="MaxReadSeconds"/>. The median counts.</summary>
    private const int MaxReads = 5;

    private const double MaxReadSeconds = 0.3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private SceneState? ours, theirs;

    internal static async Task RunAsync(SurveySite site, Scene scene, IReadOnlyList<Via> interfaces, SurveyTable table)
    {
        if (scene.Rows.Count == 0)
            return;
        var run = new SceneRun(site, scene, site.CreateFolder(), table);
        await run.RunAsync(interfaces);
    }

    private static async Task<double> TimeAsync(SurveyRow row, Func<Task<double>> run)
    {
        List<double> times = [await run()];
        while (row.To is null && times.Count < MaxReads && times.Sum() < MaxReadSeconds)
            times.Add(await run());
        return BenchReport.Median(times);
    }

    /// <summary>Returns the seconds that it has waited.</summary>
    private static async Task<double> WaitAsync(Func<Task<bool>> isDone)
    {
        var (began, waited) = (Stopwatch.GetTimestamp(), TimeSpan.Zero);
        while (!await isDone())
        {
            if (waited > SurveyShell.Timeout)
                throw new TimeoutException($"the change has not ended after {waited.TotalSeconds:F0} s");
            await Task.Delay(PollInterval, TimeProvider.System);
            waited = Stopwatch.GetElapsedTime(began);
        }

        return waited.TotalSeconds;
    }

    private static Task<double> WaitAsync(EngineDriver api, SceneState state) => WaitAsync(async () => state.IsReached(
        [.. (await api.GetAsync("tasks")).AsArray().OfType<JsonNode>().Where(task => (string?)task["Status"]!["State"] == "running")]));

    private async Task RunAsync(IReadOnlyList<Via> interfaces)
    {
        await scene.Arrange(folder);
        foreach (var via in interfaces.Where(via => via != Via.Peer))
        {
            foreach (var row in scene.Rows.Where(row => row.Has(via)))
                await TryAsync($"{row.Name}, {via}", async () => table.Add(row.Name, scene.Input, via, await MeasureAsync(row, via)));
        }

        await TryAsync("the clean-up", () => ReachAsync(scene.Cleared));
        var compared = scene.Rows.Where(row => row.Has(Via.Peer) && interfaces.Contains(Via.Peer)).ToList();
        foreach (var same in compared.GroupBy(row => row.Peer!))
            await TryAsync($"{same.First().Name}, {same.Key.Name}", () => MeasurePeerAsync(same, interfaces.Contains(Via.Laptop)));
        if (compared.Count > 0)
            await TryAsync("the peer's clean-up", async () => await (await site.StartDockerAsync()).RunAsync(folder, scene.Cleared.Peer));
        Directory.Delete(folder, recursive: true);
    }

    /// <summary>One failure does not cost the other rows their figures.</summary>
    private async Task TryAsync(string work, Func<Task> run)
    {
        try
        {
            await run();
        }
        catch (Exception failure) when (failure is InvalidOperationException or TimeoutException)
        {
            table.AddFailure($"{work}, {scene.Input}: {failure.Message}");
        }
    }

    private async Task ReachAsync(SceneState state)
    {
        if (!ReferenceEquals(ours, state))
        {
            await site.Orch.RunAsync(folder, state.Orch);
            await WaitAsync(site.Api, state);
        }

        ours = state;
    }

    private async Task<double> MeasureAsync(SurveyRow row, Via via)
    {
        await ReachAsync(row.From);
        var count = row.Counter is null ? 0 : await row.Counter(site.Api);
        ours = null;
        var seconds = await TimeAsync(row, async () => via switch
        {
            Via.Orch => await site.Orch.RunAsync(folder, row.Command, row.Prints),
            Via.Laptop => await site.Orch.RunOnLaptopAsync(folder, row.Command, row.Prints),
            Via.Docker => await site.Orch.RunAsync(folder, row.Docker!, row.Prints),
            Via.Dashboard => await site.Browser.RunAsync(folder, row.Page!),
            _ => throw new UnreachableException(),
        });
        if (row.Counter is not null)
            seconds += await WaitAsync(async () => await row.Counter(site.Api) > count);
        if (row.To is not null)
            seconds += await WaitAsync(site.Api, row.To);
        ours = row.To ?? row.From;
        return seconds;
    }

    private async Task MeasurePeerAsync(IGrouping<PeerCommand, SurveyRow> rows, bool hasLaptop)
    {
        var (row, peer, docker) = (rows.First(), rows.Key, await site.StartDockerAsync());
        if (!ReferenceEquals(theirs, row.From))
            await docker.RunAsync(folder, row.From.Peer);
        theirs = row.To ?? row.From;
        var near = await TimeAsync(row, () => docker.RunAsync(folder, peer.Script, row.Prints));
        if (peer.IsDetached)
            near += await WaitAsync(docker.Api, theirs);
        var isFar = hasLaptop && peer.IsRemote;
        double? far = isFar ? await TimeAsync(row, () => docker.RunOnLaptopAsync(folder, peer.Script, row.Prints)) : null;
        foreach (var sharing in rows)
            table.AddPeer(sharing.Name, peer.Name, near, far);
    }
}
