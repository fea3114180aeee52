using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>The flags of <c>swarm init</c> and <c>swarm update</c> for the encryption between nodes.</summary>
internal sealed class EncryptFlags
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>For one step. It is longer than a node waits for a handshake before it raises a condition.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(20);

    /// <summary>For a step in which a node reports a failure. It is longer than the node takes to try again.</summary>
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(5);

    private readonly Option<bool?> encrypt = new("--encrypt")
    {
        Description = "Encrypt all traffic between the nodes with WireGuard (true|false)", Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> port = Flags.Text(
        "--encrypt-port", "UDP port for WireGuard; the next port is used too (default 51820)", "uint");

    private readonly Option<string?> expiry = Flags.Text(
        "--encrypt-key-expiry", "Age at which the nodes' WireGuard keys are rotated (ns|us|ms|s|m|h) (default 720h)", "duration");

    /// <summary>Only <c>swarm update</c> has it.</summary>
    internal Option<bool> Rotate { get; } = Flags.Switch("--encrypt-rotate", "Rotate the nodes' WireGuard keys now");

    internal IEnumerable<Option> All => [encrypt, port, expiry];

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec)
    {
        if (!IsUsed(call))
            return spec;
        var config = spec.WireGuard ?? new();
        if (call.Has(encrypt))
            config = config with { Enabled = call.Get(encrypt) ?? true };
        if (!config.Enabled && All.Append(Rotate).FirstOrDefault(flag => flag != encrypt && call.Has(flag)) is { } idle)
            throw new CommandException($"{idle.Name} needs --encrypt: the traffic between the nodes is not encrypted");
        if (FlagValues.Count(call, port) is { } number)
        {
            config = number is > 0 and <= ushort.MaxValue
                ? config with { Port = (int)number }
                : throw new CommandException($"invalid argument \"{number}\" for {port.Name}: it is not a port");
        }

        if (FlagValues.Parse(call, expiry, Compose.Values.GoDurations.Parse) is { } age)
        {
            config = age > TimeSpan.Zero
                ? config with { KeyExpiry = age }
                : throw new CommandException($"invalid argument \"{call.Get(expiry)}\" for {expiry.Name}: it must be more than 0");
        }

        if (call.Has(Rotate) && call.Get(Rotate))
            config = config with { ForceRotate = config.ForceRotate + 1 };
        return spec with { WireGuard = config };
    }

    /// <summary>Waits until the settings are in force on all nodes.</summary>
    /// <exception cref="CommandException">A node does not finish a step, or the manager has dropped the settings.</exception>
    internal Task WaitAsync(Invocation call, CancellationToken stop) =>
        IsUsed(call) ? WaitUntilInForceAsync(call, stop) : Task.CompletedTask;

    /// <inheritdoc cref="WaitAsync"/>
    internal static async Task WaitUntilInForceAsync(Invocation call, CancellationToken stop)
    {
        var (step, since) = (0UL, call.Now);
        for (; ; await Task.Delay(PollInterval, call.Shell.Time, stop))
        {
            var swarm = await call.Client.GetAsync<Swarm>("/swarm", stop);
            var status = swarm.WireGuard ?? new();
            var missing = WireGuardProgress.Missing(status, await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).ToList();
            if (missing.Count == 0 && status.Stage == WireGuardStage.Settled
                && WireGuardProgress.Matches(status, swarm.Spec.WireGuard ?? new()))
            {
                await call.Shell.Error.WriteLineAsync(status.Current is { } current
                    ? $"All traffic between the nodes is encrypted (WireGuard, UDP port {current.Port})."
                    : "The traffic between the nodes is not encrypted.");
                return;
            }

            (step, since) = (status.Step, status.Step == step ? since : call.Now);
            var isFailing = missing.Exists(node => node.Status.Conditions.Any(c => c.Type == ConditionTypes.EncryptionFailing));
            if (call.Now - since > (isFailing ? FailureTimeout : StepTimeout))
            {
                throw new CommandException(
                    $"encryption is {WireGuardProgress.Describe(status)}, and the change continues in the background. It is waiting for: "
                    + (missing.Count == 0 ? "the leader" : string.Join("; ", missing.Select(Explain).Order(StringComparer.Ordinal))));
            }
        }
    }

    private static string Explain(Node node)
    {
        var faults = node.Status.Conditions
            .Where(c => c.Type is ConditionTypes.EncryptionFailing or ConditionTypes.FirewallBlocks or ConditionTypes.TunnelDown)
            .Select(c => c.Message).DefaultIfEmpty("it has not finished its step");
        var reason = node.Status.State == NodeState.Ready ? string.Join("; ", faults) : "it is down: start it, or remove it";
        return $"node {node.Description?.Hostname ?? node.Id.Value} ({reason})";
    }

    private bool IsUsed(Invocation call) => All.Append(Rotate).Any(call.Has);
}
