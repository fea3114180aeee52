using System.Security.Claims;
using System.Text;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Oidc.Api;

/// <summary>The provider's statements about a person.</summary>
/// <param name="Person">As <see cref="Shared.Model.Oidc.UserSession.Person"/>.</param>
/// <param name="Address">In lower case. Null unless the provider has verified it.</param>
/// <param name="HasUnverifiedAddress">Explains a refusal.</param>
internal sealed record OidcIdentity(string Person, string? Address, bool HasUnverifiedAddress, IReadOnlyList<string> Groups)
{
    internal const string GroupsClaim = "groups";

    private const string AddressClaim = "email";
    private const int MaxPartLength = 255;

    /// <summary>Some providers give the address and the groups only at their UserInfo endpoint.</summary>
    internal static bool NeedsUserInfo(IReadOnlyList<Claim> token, bool wantsGroups) =>
        Find(token, AddressClaim) is null || (wantsGroups && Find(token, GroupsClaim) is null);

    /// <exception cref="ApiException">403: the two describe different people.</exception>
    internal static OidcIdentity Read(IReadOnlyList<Claim> token, IReadOnlyList<Claim>? userInfo)
    {
        var subject = Find(token, "sub") ?? "";
        if (userInfo is not null && Find(userInfo, "sub") != subject)
            throw new ApiException(403, "the provider's UserInfo describes another person than its ID token");

        // An address and its verification come from one source. Entra ID has a claim of its own for a verified domain.
        var source = SourceOf(AddressClaim);
        var claimed = Find(source, AddressClaim);
        var isVerified = bool.TryParse(Find(source, "email_verified") ?? Find(source, "xms_edov"), out var flag) && flag;

        // Lower case would turn the Kelvin sign into k, and so into another person's address.
        var address = isVerified && Ascii.IsValid(claimed) ? claimed?.ToLowerInvariant() : null;
        var name = Find(SourceOf("preferred_username"), "preferred_username") ?? claimed ?? "";
        return new(
            address is null ? $"{Clean(name)}#{Clean(subject)}" : Clean(address), address, claimed is not null && !isVerified,
            [.. SourceOf(GroupsClaim).Where(claim => claim.Type == GroupsClaim).Select(claim => claim.Value)]);

        IReadOnlyList<Claim> SourceOf(string type) => Find(token, type) is null ? userInfo ?? [] : token;
    }

    private static string? Find(IReadOnlyList<Claim> claims, string type) => claims.FirstOrDefault(claim => claim.Type == type)?.Value;

    /// <summary>People choose their own names, which become one word of the audit trail.</summary>
    private static string Clean(string text) =>
        string.Concat(text.Take(MaxPartLength).Select(c => c is > ' ' and <= '~' and not ('#' or '/' or ',') ? c : '_'));
}
