using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Advice;

/// <summary>One command of a problem, and its promise.</summary>
/// <param name="Word">Chooses the quoted command with this word in the problem's texts. Null: the problem's own command.</param>
internal sealed record AdviceStep(ProblemType Type, string? Word = null)
{
    /// <summary>A pattern of the command's output. Null: the command ends the problem.</summary>
    internal string? Shows { get; init; }

    /// <summary>The values for the command's words in capitals, as <c>WORD=VALUE</c>.</summary>
    internal IReadOnlyList<string> Fills { get; init; } = [];

    /// <summary>Null: any.</summary>
    internal string? Subject { get; init; }
}

/// <summary>An operator who reads <c>orch problems</c>, and types what it says. No test has a copy of a command.</summary>
/// <param name="run">Runs the command line with these words, and answers its question with yes.</param>
/// <param name="pause">Lets time pass before the look with this number.</param>
internal sealed partial class AdviceReader(Func<string[], Task<ShellResult>> run, Func<int, Task> pause)
{
    private const int MaxLooks = 240;

    private readonly StringBuilder transcript = new();
    private string listed = "";

    /// <summary>The codes whose advice has worked.</summary>
    internal HashSet<string> Followed { get; } = [];

    internal async Task FollowAsync(AdviceStep step)
    {
        var problem = await AwaitAsync(step);
        var line = step.Fills.Select(fill => fill.Split('=', 2))
            .Aggregate(Choose(problem, step.Word), (command, fill) => command.Replace(fill[0], fill[1], StringComparison.Ordinal));
        var result = await run([.. ShellWords.Split(line).Value.Skip(1)]);
        transcript.Append($"$ {line}\n{result.Output}{result.Error}");
        Assert.True(result.ExitCode == 0, Explain($"the advice exits with {result.ExitCode}"));
        if (step.Shows is { } pattern)
            Assert.True(Regex.IsMatch(result.Output + result.Error, pattern), Explain($"the advice does not show /{pattern}/"));
        else
            await AwaitEndAsync(step);
        Followed.Add(step.Type.Code);
    }

    /// <summary>Returns the problem's fields by their names.</summary>
    internal async Task<Dictionary<string, string>> AwaitAsync(AdviceStep step) => (await LookUntilAsync(step, isListed: true))!;

    internal Task AwaitEndAsync(AdviceStep step) => LookUntilAsync(step, isListed: false);

    internal async Task AssertAbsentAsync(AdviceStep step) => Assert.True(await FindAsync(step) is null, Explain("the problem is back"));

    private string Choose(Dictionary<string, string> problem, string? word)
    {
        var command = word is null
            ? problem["Command"]
            : Quoted().Matches($"{problem["Message"]} {problem["Advice"]}").Select(match => match.Groups["command"].Value)
                .FirstOrDefault(quoted => quoted.Split(' ').Contains(word));
        Assert.False(string.IsNullOrEmpty(command), Explain($"the problem has no command {word}"));
        return command;
    }

    private async Task<Dictionary<string, string>?> LookUntilAsync(AdviceStep step, bool isListed)
    {
        for (var look = 1; ; look++)
        {
            var problem = await FindAsync(step);
            if (problem is not null == isListed)
                return problem;
            Assert.True(look < MaxLooks, Explain($"{step.Type.Code} does not {(isListed ? "begin" : "end")}"));
            await pause(look);
        }
    }

    private async Task<Dictionary<string, string>?> FindAsync(AdviceStep step)
    {
        var result = await run(["problems", "--all", "--format", "json"]);
        listed = result.Output + result.Error;
        var problems = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<Dictionary<string, string>>(line)!).ToList();
        Assert.True(problems.Count > 0 || result.ExitCode == 0, Explain("the problems cannot be read"));
        return problems.Find(problem => problem["Code"] == step.Type.Code && problem["Subject"] == (step.Subject ?? problem["Subject"]));
    }

    private string Explain(string failure) => $"{failure}\n{transcript}The last list of problems:\n{listed}";

    [GeneratedRegex("""(["'])(?<command>orch .*?)\1""")]
    private static partial Regex Quoted();
}
