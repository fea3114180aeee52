using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands;

/// <summary>The health check flags of services and containers.</summary>
internal sealed class HealthFlags
{
    private readonly Option<string?> command = Flags.Text("--health-cmd", "Command to run to check health");
    private readonly Option<string?> interval = Flags.Text("--health-interval", "Time between running the check (ms|s|m|h)", "duration");
    private readonly Option<string?> retries = Flags.Text("--health-retries", "Consecutive failures needed to report unhealthy", "int");
    private readonly Option<string?> startInterval = Flags.Text(
        "--health-start-interval", "Time between running the check during the start period (ms|s|m|h)", "duration");
    private readonly Option<string?> startPeriod = Flags.Text("--health-start-period",
        "Start period for the container to initialize before counting retries towards unstable (ms|s|m|h)", "duration");
    private readonly Option<string?> timeout = Flags.Text(
        "--health-timeout", "Maximum time to allow one check to run (ms|s|m|h)", "duration");
    private readonly Option<bool> none = Flags.Switch("--no-healthcheck", "Disable any container-specified HEALTHCHECK");

    internal IEnumerable<Option> All => [command, interval, retries, startInterval, startPeriod, timeout, none];

    /// <summary>
    /// Changes a health check as the flags say. An empty command removes the check's own one, so that the image's applies.
    /// </summary>
    internal HealthConfig? Apply(Invocation call, HealthConfig? old)
    {
        var given = new Option[] { command, interval, retries, startInterval, startPeriod, timeout }.Any(call.Has);
        if (call.Get(none))
            return given
                ? throw new CommandException("--no-healthcheck conflicts with --health-* options")
                : new HealthConfig { Test = ["NONE"] };
        if (!given)
            return old;
        old ??= new HealthConfig();
        return old with
        {
            Test = call.Get(command) switch
            {
                null => old.Test is ["NONE", ..] ? [] : old.Test,
                "" => [],
                var command => ["CMD-SHELL", command],
            },
            Interval = Time(call, interval) ?? old.Interval,
            Timeout = Time(call, timeout) ?? old.Timeout,
            StartPeriod = Time(call, startPeriod) ?? old.StartPeriod,
            StartInterval = Time(call, startInterval) ?? old.StartInterval,
            Retries = Retries(call) ?? old.Retries,
        };
    }

    private int? Retries(Invocation call) => call.Get(retries) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count
        : throw new CommandException($"invalid value '{text}' for --health-retries: it must be a whole number from 0");

    private static TimeSpan? Time(Invocation call, Option<string?> option) => FlagValues.Parse(call, option, GoDurations.Parse);
}
