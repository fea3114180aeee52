namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>The codes that <c>orch problems</c> lists, as observations.</summary>
internal static class ProblemCodes
{
    /// <summary>They describe the machine that runs the tests.</summary>
    private static readonly string[] OfMachine = ["CpuPressure", "DiskPressure", "MemoryPressure"];

    /// <param name="stack">Only the problems of this stack and its parts count; null for those of the whole cluster.</param>
    internal static async Task<IReadOnlyDictionary<string, string>> ReadAsync(CommandRunner orch, string? stack = null)
    {
        // The exit code is 1 for a problem too, so only the error's text shows that the list is missing or incomplete.
        var list = await Shell.EventuallyAsync(
            "a list of problems", () => orch.TryAsync("problems --format '{{.Code}} {{.Subject}}'"), result => result.Error == "");
        var codes = from line in list.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    let fields = line.Split(' ', '_')
                    where stack is null || fields[1] == stack
                    select fields[0];
        return codes.Except(OfMachine).ToDictionary(code => $"problem {code}", _ => "listed");
    }
}
