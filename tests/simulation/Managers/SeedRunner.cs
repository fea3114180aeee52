using Xunit.Sdk;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// Runs scripts of the simulated cluster. <c>SIM_SCRIPT</c> replays the script that a failure printed, and <c>SIM_TRACE</c> names a file
/// for a trace of every event.
/// </summary>
internal static class SeedRunner
{
    private static readonly string? Replay = Environment.GetEnvironmentVariable("SIM_SCRIPT");

    internal static string Many(int seeds, bool workers, Action<SimulatedSwarm> also)
    {
        var (terms, commits, responses, reads, faults) = (0, 0ul, 0, 0, 0);
        var scripts = Replay is not null
            ? [Script.Parse(Replay)]
            : Seeds.Take(seeds).Select(seed => Script.Generate(seed, workers));
        foreach (var script in scripts)
        {
            var oracle = One(script, also);
            Oracle.Trace?.WriteLine($"{oracle.Terms} terms, {oracle.Committed} entries, {oracle.Responses} answers: {script}");
            terms += oracle.Terms;
            commits += oracle.Committed;
            responses += oracle.Responses;
            reads += oracle.Reads;
            faults += oracle.Faults;
        }

        // A simulation in which nothing happens proves nothing.
        Assert.True(
            Replay is not null || !Seeds.IncludeDefault
                || (terms > seeds && responses > seeds * 10 && reads > seeds * 10 && faults > seeds),
            $"{terms} terms, {commits} entries, {responses} answers, {faults} faults");
        return $"{terms} terms, {commits} entries, {responses} answered writes, {reads} reads, {faults} entries that threw";
    }

    internal static Oracle One(Script script, Action<SimulatedSwarm> also)
    {
        try
        {
            return Simulate(script, also);
        }
        catch (Exception failure) when (failure is not XunitException)
        {
            throw new InvalidOperationException($"{failure.Message}\nreplay with SIM_SCRIPT='{Shrink(script, also)}'", failure);
        }
    }

    private static Oracle Simulate(Script script, Action<SimulatedSwarm> also)
    {
        var swarm = new SimulatedSwarm(script);
        swarm.Simulate();
        also(swarm);
        return swarm.Oracle;
    }

    /// <summary>Leaves out what happens in the script as long as it fails without.</summary>
    private static Script Shrink(Script script, Action<SimulatedSwarm> also)
    {
        for (var i = script.Events.Count - 1; i >= 0; i--)
        {
            var without = script with { Events = [.. script.Events.Where((_, n) => n != i)] };
            try
            {
                Simulate(without, also);
            }
            catch (Exception failure) when (failure is not XunitException)
            {
                script = without;
            }
        }

        return script;
    }
}
