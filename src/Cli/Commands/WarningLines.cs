using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands;

/// <summary>Prints the warnings of daemons and nodes.</summary>
internal static class WarningLines
{
    /// <summary>Writes each warning as one line to standard error, after the output so far.</summary>
    internal static async Task WarnAsync(this Invocation call, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            await call.Shell.Out.FlushAsync();
            await call.Shell.Error.WriteLineAsync(DisplayText.Clean(warning));
        }
    }
}
