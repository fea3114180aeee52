using Orchestrator.Manager.State.Apply;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// In two of three clusters Apply has a fault: once the cluster is made, some entries throw half-way, the same ones on every manager and in
/// every replay.
/// </summary>
internal static class FaultyStep
{
    internal static ApplyStep? For(ScriptSettings settings) => settings.Seed % 3 == 0 ? null : (draft, command) =>
    {
        var reply = CommandApplier.Step(draft, command);
        return draft.Secrets.ContainsKey("register2") && new SeededRandom(settings.Seed ^ (draft.Version.Index << 20)).Chance(8)
            ? throw new InvalidOperationException($"entry {draft.Version.Index}")
            : reply;
    };
}
