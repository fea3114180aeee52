using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for replacing tasks in an update or a rollback: <c>--update-…</c> and <c>--rollback-…</c>.</summary>
internal sealed class RolloutFlags
{
    private readonly Option<string?> parallelism;
    private readonly Option<string?> delay;
    private readonly Option<string?> action;
    private readonly Option<string?> ratio;
    private readonly Option<string?> monitor;
    private readonly Option<string?> order;

    /// <param name="noun"><c>update</c> or <c>rollback</c>.</param>
    /// <param name="actions">The failure actions that the help lists. A rollback also accepts <c>rollback</c>, which means pause there, as
    /// in Swarm.</param>
    internal RolloutFlags(string noun, params string[] actions)
    {
        parallelism = Flags.Text($"--{noun}-parallelism",
            $"Maximum number of tasks {(noun == "update" ? "updated" : "rolled back")} simultaneously (0 = all at once)", "uint");
        delay = Flags.Text($"--{noun}-delay", $"Delay between task {noun}s (ns|us|ms|s|m|h)", "duration");
        action = Flags.Text($"--{noun}-failure-action", $"Action on {noun} failure ({string.Join(", ", actions)})");
        ratio = Flags.Text(
            $"--{noun}-max-failure-ratio", $"Failure rate to tolerate during {(noun == "update" ? "an" : "a")} {noun}", "float");
        monitor = Flags.Text($"--{noun}-monitor", $"Duration after each task {noun} to monitor for failure (ns|us|ms|s|m|h)", "duration");
        order = Flags.Text($"--{noun}-order", $"{(noun == "update" ? "Update" : "Rollback")} order (start-first, stop-first)");
    }

    internal IEnumerable<Option> All => [parallelism, delay, action, ratio, monitor, order];

    internal UpdateConfig? Apply(Invocation call, UpdateConfig? old)
    {
        if (!All.Any(call.Has))
            return old;
        old ??= new UpdateConfig { Parallelism = 1 };
        return old with
        {
            Parallelism = FlagValues.Count(call, parallelism) ?? old.Parallelism,
            Delay = FlagValues.Parse(call, delay, GoDurations.Parse) ?? old.Delay,
            FailureAction = FlagValues.OneOf(call, action, "pause", "continue", "rollback") ?? old.FailureAction,
            MaxFailureRatio = Ratio(call) ?? old.MaxFailureRatio,
            Monitor = FlagValues.Parse(call, monitor, GoDurations.Parse) ?? old.Monitor,
            Order = FlagValues.OneOf(call, order, "start-first", "stop-first") ?? old.Order,
        };
    }

    private double? Ratio(Invocation call) => call.Get(this.ratio) is not { } text ? null
        : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var ratio) && ratio is >= 0 and <= 1
            ? ratio
        : throw new CommandException($"invalid value '{text}' for {this.ratio.Name}: it must be a number from 0 to 1");
}
