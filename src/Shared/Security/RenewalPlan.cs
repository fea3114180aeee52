using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Orchestrator.Shared.Security;

/// <summary>The action that a node's certificate needs.</summary>
public enum RenewalAction
{
    /// <summary>Nothing before <see cref="RenewalPlan.At"/>, unless a manager sends new roots before that.</summary>
    Wait,

    /// <summary>Request a new certificate.</summary>
    Renew,

    /// <summary>Trust the roots that a manager sent. The certificate was already issued under the newest.</summary>
    TakeRoots,
}

/// <summary>
/// Decides when a node renews its certificate: between 50 and 80 % of its lifetime (swarmkit's ca package), and at once for a new root.
/// Pure.
/// </summary>
/// <param name="Action">The action to take now.</param>
/// <param name="At">When waiting: the time at which to renew.</param>
public sealed record RenewalPlan(RenewalAction Action, DateTimeOffset At)
{
    private const double Earliest = 0.5;
    private const double Latest = 0.8;

    /// <param name="own">The credentials in use.</param>
    /// <param name="announcedRoots">
    /// The roots that a manager announced as trusted, PEM, the issuing root first; null before the first message.
    /// </param>
    /// <param name="spread">
    /// In [0, 1), a fixed value for this certificate, so that nodes that joined together do not renew together.
    /// </param>
    public static RenewalPlan Create(NodeCredentials own, string? announcedRoots, double spread, DateTimeOffset now)
    {
        if (spread is < 0 or >= 1)
            throw new ArgumentOutOfRangeException(nameof(spread), spread, "the spread lies in [0, 1)");
        var (begins, ends) = own.Validity;
        var due = begins + ((ends - begins) * (Earliest + ((Latest - Earliest) * spread)));
        var announced = Read(announcedRoots);
        if (now >= due || (announced.Count > 0 && CertificateIssuer.From(announced[0]) != own.Self.Issuer))
            return new(RenewalAction.Renew, now);
        return announced.Count > 0
            && !announced.Select(r => r.Thumbprint).SequenceEqual(own.Roots.Select(r => r.Thumbprint), StringComparer.Ordinal)
            ? new(RenewalAction.TakeRoots, now)
            : new(RenewalAction.Wait, due);
    }

    /// <summary>Roots that can't be read are ignored: the certificate in use was still issued under roots that are trusted.</summary>
    private static X509Certificate2Collection Read(string? pem)
    {
        var roots = new X509Certificate2Collection();
        try
        {
            roots.ImportFromPem(pem ?? "");
        }
        catch (CryptographicException)
        {
            roots.Clear();
        }

        return roots;
    }
}
