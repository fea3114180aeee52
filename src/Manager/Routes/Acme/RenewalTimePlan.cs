using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Chooses the time at which a certificate is renewed.</summary>
internal static class RenewalTimePlan
{
    private static readonly TimeSpan ShortLifetime = TimeSpan.FromDays(10);

    /// <summary>
    /// Without renewal information, Let's Encrypt advises to renew with a third of the lifetime left, or half of a short one. Certificates
    /// that were issued together are spread over a 45th of the lifetime before that.
    /// </summary>
    internal static IssuedCertificate Default(IssuedCertificate issued)
    {
        var share = (issued.Lifetime < ShortLifetime ? 1 / 2.0 : 2 / 3.0) - (Spread(issued.Chain) / 45);
        return issued with { RenewAt = issued.ObtainedAt + (issued.Lifetime * share) };
    }

    /// <summary>A uniform time in the window (RFC 9773, section 4.2), but one that leaves a fifth of the lifetime for failures.</summary>
    internal static IssuedCertificate Suggested(IssuedCertificate issued, RenewalWindow window)
    {
        var (chosen, last) = (window.Start + ((window.End - window.Start) * Spread(issued.Chain)), issued.NotAfter - (issued.Lifetime / 5));
        return issued with { RenewAt = chosen < last ? chosen : last, IsRenewalSuggested = true };
    }

    /// <summary>A number in [0, 1) that looks random, and that every leader finds again.</summary>
    internal static double Spread(string text) =>
        BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) / (uint.MaxValue + 1.0);
}
