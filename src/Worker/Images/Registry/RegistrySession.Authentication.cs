using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Authenticates the calls: by name and password, or by a token that they are exchanged for.</summary>
internal sealed partial class RegistrySession
{
    private bool lacksBasicLogin; // the registry has asked for a password, and the client gave none

    /// <summary>Adds scopes to the following calls. They are left out if the token service refuses them.</summary>
    internal void AddScopes(IEnumerable<string> scopes)
    {
        optionalScopes = [.. optionalScopes.Union(scopes, StringComparer.Ordinal)];
        if (credentials.RegistryToken is null)
            authorization = null;
    }

    /// <summary>
    /// Gets the authorization that a 401 response asks for. Returns false if there is none to get, so that the refusal is final.
    /// </summary>
    /// <param name="shown">The authorization that the refused call contained.</param>
    private async Task<bool> AuthenticateAsync(HttpResponseMessage refusal, AuthenticationHeaderValue? shown, CancellationToken stop)
    {
        await tokenLock.WaitAsync(stop);
        try
        {
            // Layers are transferred in parallel: one call gets the authorization, and the others use it.
            if (!ReferenceEquals(authorization, shown))
                return true;
            if (ChallengePlan.Parse(refusal.Headers.WwwAuthenticate) is not { } challenge)
                return false;
            if (challenge.Realm is not null)
            {
                authorization = new("Bearer", await TokenAsync(challenge, stop));
                return true;
            }
            lacksBasicLogin = credentials.Login is null;
            if (credentials.Login is not { } login || shown is { Scheme: "Basic" })
                return false;
            authorization = Basic(login);
            return true;
        }
        finally
        {
            tokenLock.Release();
        }
    }

    private async Task<string> TokenAsync(Challenge challenge, CancellationToken stop)
    {
        if (!credentials.IsEmpty && !MayAsk(challenge.Realm!))
        {
            throw new ImageException(
                ImageFault.Refused,
                $"{Endpoint.Name} wants the login at {challenge.Realm!.GetLeftPart(UriPartial.Authority)}, which is not encrypted: "
                + $"start the daemon with --insecure-registry {Endpoint.Registry} to allow that");
        }

        using var request = TokenRequest(challenge, [.. scopes.Union(optionalScopes, StringComparer.Ordinal)]);
        using var response = await GetResponseAsync(request, stop);
        if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden && !optionalScopes.IsEmpty)
        {
            optionalScopes = [];
            return await TokenAsync(challenge, stop);
        }

        var who = $"the token service {challenge.Realm!.Authority} of {Endpoint.Name}";
        if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            throw Denied(who, await this.ErrorTextAsync(response, stop));
        if (!response.IsSuccessStatusCode)
            throw Failed(response, $"{who} answered {await this.ErrorTextAsync(response, stop)}");
        var reply = RegistryResponseReader.Parse(
            await this.BytesAsync(response, "the token", stop), $"the answer of {who}", RegistryJson.TokenReply);
        return reply.Token ?? reply.AccessToken
            ?? throw new ImageException(ImageFault.Refused, $"{who}: the authorization server did not include a token in the response");
    }

    private HttpRequestMessage TokenRequest(Challenge challenge, ImmutableArray<string> scopes)
    {
        if (credentials.IdentityToken is { Length: > 0 } identity)
        {
            return new(HttpMethod.Post, challenge.Realm)
            {
                Content = new FormUrlEncodedContent(
                [
                    new("grant_type", "refresh_token"), new("refresh_token", identity), new("client_id", "orch"),
                    new("service", challenge.Service ?? ""), new("scope", string.Join(' ', scopes)),
                ]),
            };
        }
        var request = new HttpRequestMessage(HttpMethod.Get, ChallengePlan.TokenAddress(challenge, scopes, credentials.Login?.Name));
        if (credentials.Login is { } login)
            request.Headers.Authorization = Basic(login);
        return request;
    }

    private static AuthenticationHeaderValue Basic((string Name, string Password) login) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login.Name}:{login.Password}")));
}
