using Orchestrator.Worker.Volumes.SharedFolders.Relay;

namespace Orchestrator.Daemon;

/// <summary>The entry point of <see cref="RelayHost"/>.</summary>
public static class ShareRelay
{
    public const string Command = RelayHost.Command;

    public static Task<int> RunAsync(IReadOnlyList<string> arguments) => RelayHost.RunAsync(arguments);
}
