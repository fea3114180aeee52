using Orchestrator.Cli.Compose.Values;
using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Problems;

/// <summary><c>orch problems …</c></summary>
internal static class ProblemCommands
{
    private const string Route = "/orch/problems";

    internal static Command Create(Shell shell)
    {
        var (format, all) = (Flags.Format(), Flags.Switch(
            "--all", "Also show notices and silenced problems, and list each effect of a problem separately", "-a"));
        var command = new Command("problems", "Show what is wrong. Exits with 1 if a problem needs attention")
            .WithAction(shell, [format, all], (call, stop) => ListAsync(call, call.Get(format), call.Get(all), stop));
        command.Subcommands.Add(Acknowledge(shell));
        command.Subcommands.Add(Silence(shell));
        return command;
    }

    /// <summary>The list for a person, which has effects only with <paramref name="all"/>.</summary>
    internal static async Task<ProblemOverview> ReadAsync(EngineClient client, bool all, CancellationToken stop)
    {
        var list = await ReadWithEffectsAsync(client, all, stop);
        return all ? list : list with { Problems = [.. list.Problems.Where(problem => problem.CausedBy is null)] };
    }

    private static Task<ProblemOverview> ReadWithEffectsAsync(EngineClient client, bool all, CancellationToken stop) =>
        client.GetAsync<ProblemOverview>(EngineClient.Query(Route, (all ? "all" : "previews", "1")), stop);

    private static async Task<int> ListAsync(Invocation call, string? format, bool all, CancellationToken stop)
    {
        var list = await (format is null ? ReadAsync(call.Client, all, stop) : ReadWithEffectsAsync(call.Client, all, stop));
        if (format is not null)
            await call.WriteAsync(Listing(call.Now), list.Problems, format);
        else
            await WriteAsync(call, list);
        await call.WarnAsync(list.Incomplete is { } reason ? [$"WARNING: {reason}"] : []);
        return list.Problems.Any(problem => problem.NeedsPerson) ? 1 : 0;
    }

    /// <summary>
    /// A heading with the words for <c>ack</c> and <c>silence</c>; then the cause, its effects, one sentence of advice and one command.
    /// </summary>
    internal static async Task WriteAsync(Invocation call, ProblemOverview list)
    {
        var (screen, output) = (call.Shell.Screen, call.Shell.Out);
        foreach (var problem in list.Problems)
        {
            var since = problem.Since is { } start ? $", {Humanized.Ago(start, call.Now).ToLowerInvariant()}" : "";
            var heading =
                DisplayText.Clean($"{problem.SeverityWord}: {problem.Summary} ({problem.Code} {problem.Subject}{since})");
            await output.Raw.WriteLineAsync(screen?.Paint(heading, ProblemText.Colour(problem)) ?? heading);
            string?[] lines =
            [
                ProblemText.Cause(problem, call.Now, screen), .. (problem.Effects ?? []).Select(effect => $"- {effect}"), problem.Advice,
                problem.Command is { } command ? $"$ {command}" : null,
            ];
            foreach (var line in lines.OfType<string>())
                await output.WriteLineAsync($"  {DisplayText.Clean(line)}");
        }

        if (list.Problems.All(problem => problem.IsOfPreview))
            await output.WriteLineAsync(list.Problems.Count == 0 ? "No problems." : "No problems outside previews.");
        if (list.Omitted > 0)
            await output.WriteLineAsync($"Notices and silenced problems: {list.Omitted}. See: orch problems --all");
    }

    private static Listing<ClusterProblem> Listing(DateTimeOffset now) => new(
        [
            new("Key", "KEY", problem => problem.Key),
            new("Code", "CODE", problem => problem.Code),
            new("Kind", "KIND", problem => problem.Kind),
            new("Subject", "SUBJECT", problem => problem.Subject),
            new("Severity", "SEVERITY", problem => problem.Severity.ToWireName())
            {
                InTable = problem => problem.SeverityWord, Severity = ProblemText.Colour,
            },
            new("Since", "SINCE", problem => Time(problem.Since)) { InTable = problem => Humanized.Ago(problem.Since ?? now, now) },
            new("SilencedUntil", "SILENCED UNTIL", problem => Time(problem.SilencedUntil)),
            new("Summary", "SUMMARY", problem => problem.Summary ?? ""),
            new("Message", "MESSAGE", problem => problem.Message ?? ""),
            new("Advice", "ADVICE", problem => problem.Advice ?? ""),
            new("Command", "COMMAND", problem => problem.Command ?? ""),
            new("Effects", "EFFECTS", problem => string.Join("; ", problem.Effects ?? [])),
            new("CausedBy", "CAUSED BY", problem => problem.CausedBy ?? ""),
        ],
        ["Severity", "Code", "Subject", "Since", "Message"]);

    private static string Time(DateTimeOffset? time) => time is { } known ? ProblemType.Time(known) : "";

    private static Command Acknowledge(Shell shell)
    {
        var (code, subject) = (new Argument<string>("CODE"), new Argument<string>("SUBJECT"));
        return new Command("ack", "Acknowledge a past problem, such as lost writes, so that it is no longer listed")
            .WithAction(shell, [code, subject], (call, stop) =>
                SendAsync(call, "ack", new() { Code = call.Get(code), Subject = call.Get(subject) }, "is acknowledged", stop));
    }

    private static Command Silence(Shell shell)
    {
        var (code, subject) = (new Argument<string>("CODE"), new Argument<string?>("SUBJECT") { Arity = ArgumentArity.ZeroOrOne });
        var period = Flags.Text("--for", "How long to silence the problem, such as 2h; 0 removes the silence");
        return new Command("silence", "Temporarily hide a problem from alerts and lists, for one subject or for all")
            .WithAction(shell, [code, subject, period], (call, stop) =>
        {
            var length = FlagValues.Parse(call, period, GoDurations.Parse)
                ?? throw new CommandException("--for is required: a duration such as 2h or 7d");
            var until = TimeText.Round(ProblemType.Time(call.Now + length), TimeZoneInfo.Local, call.Now);
            return SendAsync(
                call, "silence", new() { Code = call.Get(code), Subject = call.Get(subject) ?? "", For = length },
                length == TimeSpan.Zero ? "is no longer silenced" : $"is silenced until {until}", stop);
        });
    }

    private static async Task<int> SendAsync(Invocation call, string action, ProblemRequest request, string result, CancellationToken stop)
    {
        await call.Client.SendAsync(HttpMethod.Post, $"{Route}/{action}", request, stop);
        await call.Shell.Out.WriteLineAsync($"{request.Code}{(request.Subject.Length > 0 ? $" of {request.Subject}" : "")} {result}.");
        return 0;
    }
}
