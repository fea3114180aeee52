using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Compose.Values;

namespace Orchestrator.Cli.Commands.Images;

/// <summary><c>orch builder build</c> and <c>prune</c>.</summary>
internal static class BuilderCommands
{
    internal static Command Create(Shell shell) => Flags.Group("builder", "Manage builds", BuildCommand.Create(shell), Prune(shell));

    private static Command Prune(Shell shell)
    {
        var all = Flags.Switch(
            "--all", "Remove all unused build cache, not just dangling ones (no effect: orch's cache has no dangling entries)", "-a");
        var filter = Flags.List("--filter", "Provide filter values (e.g. \"until=24h\")", "filter");
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        var reserved = Flags.Text("--reserved-space", "Amount of disk space always allowed to keep for cache", "bytes", "--keep-storage");
        var max = Flags.Text("--max-used-space", "Maximum amount of disk space allowed to keep for cache", "bytes");
        var free = Flags.Text("--min-free-space", "Target amount of free disk space after pruning", "bytes");
        return new Command("prune", "Remove build cache").WithAction(shell, [all, filter, force, reserved, max, free], async (call, stop) =>
        {
            (string, string?)[] limits =
                [("reserved-space", Bytes(call, reserved)), ("max-used-space", Bytes(call, max)), ("min-free-space", Bytes(call, free))];
            var what = limits.Any(l => l.Item2 is not null)
                ? "the build cache that does not fit into these limits"
                : "all build cache that no build uses now";
            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, $"WARNING! This will remove {what}.", stop))
                return 0;
            var pruned = await Pruning.BuildCacheAsync(call, Flags.Filters(call.Get(filter)), stop, limits);
            await pruned.WriteAsync(call);
            await Pruning.PrintSpaceAsync(call, pruned.Bytes);
            return 0;
        });
    }

    private static string? Bytes(Invocation call, Option<string?> flag) =>
        FlagValues.Parse(call, flag, ByteSizes.Parse)?.ToString(CultureInfo.InvariantCulture);
}
