using Xunit.Sdk;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// Runs scripts of the simulated cluster. <c>SIM_SCRIPT</c> replays the script that a failure printed, and <c>SIM_TRACE</c> names a file
/// for a trace of every event.
/// </summary>
internal static class Runs
{
    private static readonly string? Replay = Environment.GetEnvironmentVariable("SIM_SCRIPT");

    internal static string Many(int seeds, bool workers, Action<SimulatedSwarm> also)
    {
        var (terms, commits, answers, reads, faults) = (0, 0ul, 0, 0, 0);
        var scripts = Replay is not null
            ? [Script.Parse(Replay)]
            : Seeds.Take(seeds).Select(seed => Script.Of(seed, workers));
        foreach (var script in scripts)
        {
            var oracle = One(script, also);
            Oracle.Trace?.WriteLine($"{oracle.Terms} terms, {oracle.Committed} entries, {oracle.Answers} answers: {script}");
            terms += oracle.Terms;
            commits += oracle.Committed;
            answers += oracle.Answers;
            reads += oracle.Reads;
            faults += oracle.Faults;
        }

        // A simulation in which nothing happens proves nothing.
        Assert.True(
            Replay is not null || !Seeds.AreEnoughForTotals
                || (terms > seeds && answers > seeds * 10 && reads > seeds * 10 && faults > seeds),
            $"{terms} terms, {commits} entries, {answers} answers, {faults} faults");
        return $"{terms} terms, {commits} entries, {answers} answered writes, {reads} reads, {faults} entries that threw";
    }

    internal static Oracle One(Script script, Action<SimulatedSwarm> also)
    {
        try
        {
            return Live(script, also);
        }
        catch (Exception failure) when (failure is not XunitException)
        {
            throw new InvalidOperationException($"{failure.Message}\nreplay with SIM_SCRIPT='{Shorter(script, also)}'", failure);
        }
    }

    private static Oracle Live(Script script, Action<SimulatedSwarm> also)
    {
        var swarm = new SimulatedSwarm(script);
        swarm.Live();
        also(swarm);
        return swarm.Oracle;
    }

    /// <summary>Leaves out what happens in the script as long as it fails without.</summary>
    private static Script Shorter(Script script, Action<SimulatedSwarm> also)
    {
        for (var i = script.Happenings.Count - 1; i >= 0; i--)
        {
            var without = script with { Happenings = [.. script.Happenings.Where((_, n) => n != i)] };
            try
            {
                Live(without, also);
            }
            catch (Exception failure) when (failure is not XunitException)
            {
                script = without;
            }
        }

        return script;
    }
}
