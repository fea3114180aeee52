namespace Orchestrator.Shared.Model.Oidc;

/// <summary>A person's login through the provider, with the hashes of its token and of its certificate.</summary>
/// <param name="Person">The verified address, or else the provider's name for the person and, after <c>#</c>, its subject.</param>
public sealed record UserSession(string Person, DateTimeOffset Until, string TokenHash, string CertificateHash)
{
    public static TimeSpan Lifetime { get; } = TimeSpan.FromHours(12);
}
