using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.Chaos;

/// <summary>The choice of a run's operations. README.md describes the variables.</summary>
internal sealed record ChaosSettings(ulong Seed, ulong? Minutes, string? Script)
{
    /// <summary>Hosts with a role are drawn more often.</summary>
    private static readonly string[] Targets =
        ["primary", "primary", "primary", "uploads", "uploads", "leader", "leader", "host1", "host2", "host3"];

    internal static ChaosSettings FromEnvironment()
    {
        var minutes = ReadNumber("ORCH_CHAOS_MINUTES");
        var seed = ReadNumber("ORCH_CHAOS_SEED") ?? (minutes is null ? 1 : (ulong)RandomNumberGenerator.GetInt32(int.MaxValue));
        return new(seed, minutes, Environment.GetEnvironmentVariable("ORCH_CHAOS_OPERATIONS"));
    }

    /// <summary>With minutes and no script, the sequence has no end. Each of its rounds has every operation once.</summary>
    internal IEnumerable<(Operation Operation, string Target)> ChooseSteps()
    {
        if (!string.IsNullOrEmpty(Script))
            return [.. Script.Split(',').Select(ParseStep)];
        var random = new SeededRandom(Seed);
        IEnumerable<Operation> Shuffle() => Operations.All.OrderBy(_ => random.Next());
        return Minutes is null
            ? Shuffle().Where(operation => operation.IsInShortRun).Select(operation => (operation, "primary"))
            : Enumerable.InfiniteSequence(0, 1).SelectMany(_ => Shuffle()).Select(next => (next, Targets[random.Below(Targets.Length)]));
    }

    private static (Operation, string) ParseStep(string step) => step.Split(':') switch
    {
        [var name] => (Operations.Named(name), "primary"),
        [var name, var target] when Targets.Contains(target) => (Operations.Named(name), target),
        _ => throw new ArgumentException($"ORCH_CHAOS_OPERATIONS: '{step}' is not NAME[:{string.Join('|', Targets.Distinct())}]"),
    };

    private static ulong? ReadNumber(string name) => Environment.GetEnvironmentVariable(name) switch
    {
        null or "" => null,
        var text when ulong.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        var text => throw new ArgumentException($"{name} must be an integer, not '{text}'"),
    };
}
