using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary>The cluster's dashboard, at which a terminal logs in. Its certificate is all that a new client can verify.</summary>
/// <param name="roots">PEM roots for that certificate; null: this machine's.</param>
internal sealed class LoginSite(Uri address, string? roots, Shell shell) : IDisposable
{
    /// <summary>Longer than a manager's calls to a provider that hangs, so that the manager can say so.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);

    private readonly HttpClient http =
        new(HttpHandlers.Create(new EnvironmentProxy(name => shell.Environment.GetValueOrDefault(name))).Trusting(roots))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

    /// <summary>As in the header <c>Host</c>.</summary>
    internal string Host => address.Authority;

    public void Dispose() => http.Dispose();

    /// <exception cref="LoginException">The cluster or its provider has failed or refused.</exception>
    internal Task<LoginStart> StartAsync(LoginRequest request, CancellationToken stop) =>
        PostAsync<LoginStart>("/oidc/start", ModelJson.Write(request), stop);

    /// <inheritdoc cref="StartAsync"/>
    internal Task<LoginResult> FinishAsync(LoginGrant grant, CancellationToken stop) =>
        PostAsync<LoginResult>("/oidc/credentials", ModelJson.Write(grant), stop);

    private async Task<T> PostAsync<T>(string path, byte[] body, CancellationToken stop)
    {
        using var deadline = new Deadline(CallTimeout, shell.Time, stop);
        using var content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
        try
        {
            using var response = await http.PostAsync(new Uri(address, path), content, deadline.Token);
            var (status, reply) = ((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(deadline.Token));
            if (!response.Headers.Contains("Api-Version"))
                throw new LoginException($"{address} has responded with HTTP {status}, and not as a cluster's dashboard", status);
            return response.IsSuccessStatusCode
                ? ModelJson.Read<T>(reply)
                : throw new LoginException(ModelJson.Read<ErrorReply>(reply).Message, status);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new LoginException($"{address} has not responded within {CallTimeout.TotalSeconds:0} s", null);
        }
        catch (HttpRequestException failure)
        {
            var advice = failure.HttpRequestError == HttpRequestError.SecureConnectionError
                ? $"If the cluster's private CA has signed it, ask an admin for the output of \"orch route ca\", and run "
                    + $"\"orch {TlsFiles.AuthorityFlag} FILE user login {Host}\""
                : "HOST is the address of the cluster's dashboard";
            throw new LoginException($"{address} cannot be reached: {failure.GetBaseException().Message.TrimEnd('.')}. {advice}", null);
        }
    }
}

/// <summary>A call of a login has failed.</summary>
/// <param name="status">The response's HTTP status; null if none has arrived.</param>
internal sealed class LoginException(string message, int? status) : CommandException(message)
{
    /// <summary>Another attempt may succeed, as after the loss of a manager.</summary>
    internal bool IsTransient => status is null or >= 500;

    /// <summary>The provider does not allow it.</summary>
    internal bool IsRefusal => status == 403;
}
