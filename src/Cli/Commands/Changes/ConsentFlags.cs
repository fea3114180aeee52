using System.CommandLine;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>The flags by which a command consents to the losses of its change.</summary>
internal sealed class ConsentFlags
{
    internal Option<string[]> Accept { get; } =
        Flags.List("--accept", "Answer yes to the questions with this code, such as BackupsEnded", "code");

    internal Option<bool> Force { get; } =
        Flags.Switch("--force", "Do not ask for confirmation of destructive changes, even in a protected stack");

    /// <exception cref="CommandException">A code is not that of a question.</exception>
    internal QuestionPrompt Read(Invocation call) => Read(call, call.Get(Force));

    /// <inheritdoc cref="Read(Invocation)"/>
    internal QuestionPrompt Read(Invocation call, bool isForced)
    {
        if (call.Get(Accept) is not [_, ..] codes)
            return new(call, isForced);
        var known = QuestionCodes.ListAll();
        return codes.Except(known, StringComparer.Ordinal).ToList() is [_, ..] wrong
            ? throw new CommandException($"invalid value '{string.Join("', '", wrong)}' for --accept: use one of {string.Join(", ", known)}")
            : new(call, isForced) { Accepted = codes };
    }
}
