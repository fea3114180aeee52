using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary><c>orch stats</c>: prints the table once, or every second until it is interrupted.</summary>
internal static class StatsCommand
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    internal static Command Create(Shell shell)
    {
        var all = Flags.Switch("--all", "Show all containers (default shows just running)", "-a");
        var noStream = Flags.Switch("--no-stream", "Disable streaming stats and only pull the first result");
        var (format, noTrunc) = (Flags.Format(), Flags.NoTrunc());
        var names = new Argument<string[]>("CONTAINER") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("stats", "Display a live stream of container(s) resource usage statistics")
            .WithAction(shell, [all, format, noStream, noTrunc, names], async (call, stop) =>
        {
            var listing = StatsRow.Listing(call.Get(noTrunc));
            var before = new Dictionary<string, ContainerStats>(StringComparer.Ordinal);
            if (call.Get(noStream))
            {
                var once = await Task.WhenAll((await TargetsAsync(call, call.Get(names), call.Get(all), stop))
                    .Select(name => ReadAsync(call, name, null, strict: true, stop)));
                await call.WriteAsync(listing, once, call.FormatOf("statsFormat", format));
                return 0;
            }

            for (var strict = call.Get(names).Length > 0; ; strict = false)
            {
                var targets = await TargetsAsync(call, call.Get(names), call.Get(all), stop);
                var samples = await Task.WhenAll(targets.Select(name => ReadAsync(call, name, before, strict, stop)));
                foreach (var sample in samples.Where(r => r.Stats is not null))
                    before[sample.Asked] = sample.Stats!;
                if (call.Shell.Redraws)
                    await call.Shell.Out.Raw.WriteAsync("\e[H\e[2J");
                await call.WriteAsync(listing, samples, call.FormatOf("statsFormat", format));
                await call.Shell.Out.FlushAsync(stop);
                await Task.Delay(Interval, call.Shell.Time, stop);
            }
        });
    }

    /// <summary>The named containers, else the ids of all that run. Read again for each table, because containers start and end.</summary>
    private static async Task<IReadOnlyList<string>> TargetsAsync(Invocation call, string[] names, bool all, CancellationToken stop)
    {
        if (names.Length > 0)
            return names;
        var containers = await call.Client.GetAsync<IReadOnlyList<ContainerSummary>>(
            EngineClient.Query("/containers/json", ("all", all ? "1" : null)), stop);
        return [.. containers.Select(c => c.Id[..12])];
    }

    /// <param name="before">Earlier samples to compare with; null if the daemon itself should measure for a second.</param>
    /// <param name="strict">A missing container is an error. After the first table it only means that the container was removed.</param>
    private static async Task<StatsSample> ReadAsync(
        Invocation call, string name, Dictionary<string, ContainerStats>? before, bool strict, CancellationToken stop)
    {
        try
        {
            var stats = await call.Client.GetConcurrentlyAsync<ContainerStats>(
                EngineClient.Query(
                    $"/containers/{EngineClient.Name(name)}/stats", ("stream", "0"), ("one-shot", before is null ? null : "1")), stop);
            return new(name, before?.GetValueOrDefault(name) is { } last ? stats with { PreRead = last.Read, PreCpu = last.Cpu } : stats);
        }
        catch (EngineException gone) when (gone.Status == 404 && !strict)
        {
            return new(name, null);
        }
    }
}
