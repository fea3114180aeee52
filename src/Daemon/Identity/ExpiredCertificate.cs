using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Identity;

/// <summary>Explains an expired node certificate and its remedy.</summary>
/// <remarks>
/// A manager has the CA's key, but does not sign a new certificate without a majority: it cannot know whether it was demoted or removed
/// while it was off, and revocations are forgotten once the revoked certificates have expired.
/// </remarks>
internal static class ExpiredCertificate
{
    private const string JoinAgain = "run \"orch swarm leave --force\" and join again with a token";

    /// <summary>
    /// Null while the certificate is valid. The node cannot tell a wrong clock from a long absence, so this advice gives nothing up. It
    /// names only the day, so that the condition does not change all the time.
    /// </summary>
    internal static string? DescribeClock(NodeCredentials own, DateTimeOffset now) => own.IsValidAt(now)
        ? null
        : $"the host's clock shows {Day(now)}, but the node's certificate is valid from {Day(own.Validity.Begins)} to "
            + $"{Day(own.Validity.Ends)}, so nodes refuse each other. If that date is wrong, correct the clocks of all hosts, and the "
            + "cluster recovers by itself. If it is right, see \"Expired certificates\" in the manual";

    /// <summary>Null while the certificate has not expired.</summary>
    internal static string? Describe(NodeRole role, DateTimeOffset ends, DateTimeOffset now)
    {
        if (now < ends)
            return null;
        var fault = string.Create(
            CultureInfo.InvariantCulture, $"This node's certificate expired at {ends.UtcDateTime:u}, so other nodes refuse it.")
            + $" This host's clock shows {Day(now)}: if that is wrong, correct it, and nothing else is needed.";
        return role == NodeRole.Worker
            ? $"{fault} If this host's clock is right, {JoinAgain}."
            : $"{fault} If this host's clock is right and the other managers have a leader, {JoinAgain}. If they have none, run "
                + "\"orch swarm init --force-new-cluster\" on one manager: it gets a new certificate and continues with the swarm's "
                + $"whole state. Then, on every other node whose certificate has expired, {JoinAgain}.";
    }

    private static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
