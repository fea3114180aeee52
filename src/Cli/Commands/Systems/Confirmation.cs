using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>Prompts the user for confirmation before an action that cannot be undone.</summary>
internal static class Confirmation
{
    /// <summary>False if the answer is not yes. As in docker, nothing is printed then.</summary>
    internal static Task<bool> ConfirmAsync(Invocation call, string warning, CancellationToken stop) =>
        AskAsync(call, $"{warning}\nAre you sure you want to continue?", stop);

    /// <inheritdoc cref="ConfirmAsync"/>
    internal static async Task<bool> AskAsync(Invocation call, string question, CancellationToken stop)
    {
        await call.Shell.Out.WriteAsync(question + " [y/N] ");
        await call.Shell.Out.FlushAsync(stop);
        await using var input = call.Shell.OpenInput();
        return (await InputFile.ReadLineAsync(input, "the answer on stdin", stop)).Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
