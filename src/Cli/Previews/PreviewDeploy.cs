using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Previews;

namespace Orchestrator.Cli.Previews;

/// <summary>The parts of <c>orch stack deploy</c> that only a preview has: <c>--expire</c>, its changes and its URL.</summary>
internal static class PreviewDeploy
{
    internal static Option<string?> ExpireFlag() => Flags.Text(
        "--expire", "Deploy as a preview with its own host names, and delete it and its data this long after its last deploy, such as 7d",
        "duration");

    /// <param name="stack">The argument. The name in the files is production's.</param>
    /// <exception cref="CommandException">The duration or the stack's name is not one for a preview.</exception>
    internal static TimeSpan? ReadLifetime(Invocation call, Option<string?> flag, string? stack)
    {
        if (FlagValues.Parse(call, flag, ParseLifetime) is not { } lifetime)
            return null;
        if (string.IsNullOrEmpty(stack))
            throw new CommandException("--expire needs the preview's own name, as in: orch stack deploy --expire 7d pr-17");
        return new PreviewNames(stack).FindMistake() is { } mistake ? throw new CommandException(mistake) : lifetime;
    }

    /// <summary>Checks a stack that gets <c>--expire</c> and is no preview so far.</summary>
    /// <exception cref="CommandException">It exists.</exception>
    internal static void RequireNew(DeployedStack stack)
    {
        if (stack.Services.Count > 0)
            throw new CommandException($"stack {stack.Name} was created without --expire, so it cannot become a preview: use another name");
    }

    /// <summary>Checks a new stack without <c>--expire</c>. A manager refuses it only after its images are built.</summary>
    /// <exception cref="CommandException">The user may create the stack only as a preview.</exception>
    internal static async Task RequireOrdinaryAsync(Invocation call, ComposeFile file, string stack, CancellationToken stop)
    {
        if (file.Services.Any(service => service.Build is not null) && await FindPatternUserAsync(call, stack, stop) is { } user)
            throw new CommandException(user.ExplainExpiry(stack));
    }

    /// <summary>The client's user, if it has the stack's name only through a pattern.</summary>
    internal static async Task<UserSpec?> FindPatternUserAsync(Invocation call, string stack, CancellationToken stop)
    {
        var user = await call.Client.GetAsync<UserSpec>("/orch/whoami", stop);
        return user.MatchesPattern(stack) && !user.HasStack(stack) ? user : null;
    }

    /// <summary>The lifetime for a deploy that states none; null for an ordinary stack.</summary>
    /// <exception cref="CommandException">The expiry is suspended. A request with the lifetime would resume it.</exception>
    internal static TimeSpan? KeepLifetime(StoredVariables variables, DeployedStack stack)
    {
        if (stack.Services.Count == 0)
            return null;
        return variables.Stored is { ExpireAfter: not null, ExpiresAt: null }
            ? throw new CommandException($"preview {stack.Name} no longer expires, because the cluster was restored and its data may be "
                + "another stack's. If the data can be deleted on expiry, have an admin deploy it with --expire")
            : variables.Stored.ExpireAfter;
    }

    /// <summary>A quiet deploy names them too, on standard error.</summary>
    internal static async Task WriteChangesAsync(Invocation call, ComposeFile file, bool isQuiet)
    {
        foreach (var line in file.PreviewChanges)
            await (isQuiet ? call.Shell.Error : call.Shell.Out).WriteLineAsync($"{line}");
    }

    /// <summary>Scripts read the URL as the last line of standard output.</summary>
    internal static async Task WriteUrlAsync(Invocation call, ComposeFile file, string stack, StackReply reply)
    {
        if (reply.PreviewUrl is { } url)
            await call.Shell.Out.WriteLineAsync($"{url}");
        else if (file.ExpireAfter is not null)
            await call.WarnAsync([$"Preview {stack} has no HTTP route, so it has no URL. To reach it, run: orch forward {stack}_SERVICE:PORT"]);
    }

    private static Parsed<TimeSpan> ParseLifetime(string text)
    {
        var (min, max, parsed) = (PreviewRules.MinExpireAfter, PreviewRules.MaxExpireAfter, GoDurations.Parse(text));
        return parsed.Error is null && parsed.Value >= min && parsed.Value <= max
            ? parsed
            : Parsed<TimeSpan>.Not($"'{text}' is not a duration from {min.Seconds}s to {max.Days}d, such as 12h or 7d");
    }
}
