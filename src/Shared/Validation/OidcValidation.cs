using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the settings of single sign-on, and the addresses and groups of users.</summary>
public static class OidcValidation
{
    private const int MaxLength = 255;

    public static IReadOnlyList<Problem> Check(OidcConfig config)
    {
        var found = new ProblemCollector();
        var url = Uri.TryCreate(config.Issuer, UriKind.Absolute, out var parsed) ? parsed : null;
        var isIssuer = IsWord(config.Issuer) && url is { Scheme: "https", UserInfo: "", Query: "", Fragment: "" };
        found.When(!isIssuer, "Oidc.Issuer", "the issuer must be a URL with https://, such as https://accounts.google.com");
        found.When(!IsWord(config.Client), "Oidc.Client", "single sign-on needs the cluster's client ID at the provider: --oidc-client ID");
        ProxyValidation.Secret(found, "Oidc.Secret", config.Secret);
        if (config.TrustedRoots is { } roots && ProxyValidation.FindRootsMistake(roots) is { } mistake)
            found.Add("Oidc.TrustedRoots", mistake);
        return found.Problems;
    }

    internal static IEnumerable<Problem> Check(UserSpec spec)
    {
        if (spec.Oidc is { } address && !IsAddress(address))
            yield return new("Oidc", $"'{address}' is not one person's address, such as ann@shop.example");
        if (spec.OidcGroup is { } group && !IsGroup(group))
            yield return new("OidcGroup", $"a group's name has up to {MaxLength} characters, and no control characters");
    }

    private static bool IsAddress(string text)
    {
        var namesOnePerson = text.Split('@') is [not "", not ""] && text.AsSpan().IndexOfAny("*,<>") < 0;
        return IsWord(text) && namesOnePerson;
    }

    private static bool IsGroup(string text) => text.Length <= MaxLength && !text.Any(char.IsControl);

    private static bool IsWord(string text) => text.Length is > 0 and <= MaxLength && text.All(c => c is > ' ' and <= '~');
}
