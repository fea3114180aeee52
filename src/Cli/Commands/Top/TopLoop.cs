using System.Collections.Frozen;
using System.Threading.Channels;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>
/// Shows a cluster until the user quits. This loop owns what is shown; keys, the terminal's size, the cluster and a log reach it as
/// messages.
/// </summary>
internal sealed class TopLoop(Invocation call, ClusterWatch watch, ClusterSnapshot first)
{
    /// <summary>Ages are shown in seconds, so the screen is drawn this often without a change too.</summary>
    private static readonly TimeSpan RedrawInterval = TimeSpan.FromSeconds(1);

    /// <summary>The minimum time between two updates of the screen, however fast the cluster changes.</summary>
    private static readonly TimeSpan MinUpdateInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The interval between two measurements of the tasks' resource usage.</summary>
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(5);

    private readonly Channel<TopMessage> inbox = Channel.CreateBounded<TopMessage>(64);

    /// <summary>Written by the loop that follows the cluster.</summary>
    private volatile ClusterSnapshot snapshot = first;

    /// <summary>Written by the loop that measures.</summary>
    private volatile FrozenDictionary<NodeId, NodeLoad> loads = TaskUsage.Unknown;

    /// <summary>Written by the loop that measures.</summary>
    private volatile IReadOnlyList<RouteLoad> routes = [];

    internal async Task RunAsync(CancellationToken stop)
    {
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var screen = new TopScreen(call.Shell);
        using var resized = call.Shell.Terminal.WatchSize(() => inbox.Writer.TryWrite(new TopMessage.Resized()));
        // A pending read of our stdin cannot be cancelled. It ends with this process.
        _ = ReadKeysAsync(leaving.Token);
        var following = Task.WhenAll(FollowAsync(leaving.Token), MeasureAsync(leaving.Token));
        await using var log = new TopLog(call, inbox.Writer);
        try
        {
            await DrawAsync(screen, log, leaving.Token);
        }
        finally
        {
            await leaving.CancelAsync();
            await following;
        }
    }

    private async Task DrawAsync(TopScreen screen, TopLog log, CancellationToken stop)
    {
        var model = new TopModel(new(), OverviewPlan.Build(snapshot, loads, call.Now, call.Shell.Screen), Notice: null, Log: []);
        var afresh = true;
        while (!model.View.IsOver)
        {
            var (rows, columns) =
                call.Shell.Terminal.Measure(LocalTerminal.Output) is { Rows: > 0, Columns: > 0 } size ? size : new(24, 80);
            var (lines, shown) = TopScreenPlan.Draw(model, rows, columns, call.Now);
            await screen.ShowAsync(lines, afresh);
            afresh = false;
            var message = await inbox.Reader.ReadAsync(stop);
            do
            {
                model = Apply(model, message, shown, log.Open);
                afresh |= message is TopMessage.Resized;
            }
            while (message is not TopMessage.KeyPressed && inbox.Reader.TryRead(out message)); // a key acts on what the user sees
            if (await log.OpenAsync(model.View.Page == TopPage.Logs ? model.View.Subject : null))
                model = model with { Log = [] };
        }
    }

    /// <param name="open">The service or task whose log is open.</param>
    private static TopModel Apply(TopModel model, TopMessage message, TopViewport shown, Subject? open) => message switch
    {
        TopMessage.KeyPressed(var key) => model with { View = TopKeyPlan.Press(model.View, key, shown) },
        TopMessage.OverviewUpdated(var overview) => model with { Overview = overview, Notice = null },
        TopMessage.ClusterUnreachable(var why) => model with { Notice = why },
        TopMessage.Logged(var subject, var lines) when subject == open => model with { Log = TopLog.Add(model.Log, lines) },
        _ => model,
    };

    /// <summary>Watches and reports the cluster, and recovers when an unreachable daemon responds again.</summary>
    private async Task FollowAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                try
                {
                    await watch.WaitForChangeAsync(RedrawInterval, call.Shell.Time, stop);
                    snapshot = TopCommand.Snapshot(watch) with { Routes = routes };
                    await inbox.Writer.WriteAsync(
                        new TopMessage.OverviewUpdated(OverviewPlan.Build(snapshot, loads, call.Now, call.Shell.Screen)), stop);
                    await Task.Delay(MinUpdateInterval, call.Shell.Time, stop);
                }
                catch (Exception away) when (away is EngineUnreachableException or EngineException)
                {
                    var why = away is EngineException ? away.Message : "The daemon is not responding";
                    await inbox.Writer.WriteAsync(new TopMessage.ClusterUnreachable(
                        $"{why}. Showing the last known state; retrying"), stop);
                    await Task.Delay(RedrawInterval, call.Shell.Time, stop);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The user quits.
        }
    }

    private async Task MeasureAsync(CancellationToken stop)
    {
        var (usage, requests) = (new TaskUsage(call.Client), new RouteUsage(call.Client, call.Shell.Time));
        try
        {
            while (true)
            {
                try
                {
                    routes = await requests.MeasureAsync(snapshot, stop);
                    loads = await usage.MeasureAsync(snapshot, stop);
                }
                catch (Exception away) when (!stop.IsCancellationRequested && (away is EngineUnreachableException or IOException))
                {
                    loads = TaskUsage.Unknown; // the other loop reports it to the user
                }

                await Task.Delay(MeasureInterval, call.Shell.Time, stop);
            }
        }
        catch (Exception left) when (stop.IsCancellationRequested
            && (left is OperationCanceledException or EngineUnreachableException or IOException))
        {
            // The user quits.
        }
    }

    private async Task ReadKeysAsync(CancellationToken stop)
    {
        var typed = new byte[256];
        await using var input = call.Shell.OpenInput();
        try
        {
            while (await input.ReadAsync(typed, stop) is > 0 and var count)
            {
                foreach (var key in TopKey.Read(typed.AsMemory(0, count)))
                    await inbox.Writer.WriteAsync(new TopMessage.KeyPressed(key), stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }
        catch (IOException)
        {
            // The terminal has gone, as at the end of the input.
        }

        await inbox.Writer.WriteAsync(new TopMessage.KeyPressed(new(KeyName.Interrupt)), stop);
    }
}
