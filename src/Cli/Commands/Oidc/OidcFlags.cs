using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary>The flags of <c>swarm update</c> for single sign-on. A flag that is absent changes nothing.</summary>
internal sealed class OidcFlags
{
    private const string Off = "none";

    private readonly Option<string?> issuer = Flags.Text(
        "--oidc-issuer", $"Let people log in through this OpenID Connect provider (single sign-on), or {Off}", "url");
    private readonly Option<string?> client = Flags.Text("--oidc-client", "The cluster's client ID at the provider", "id");
    private readonly Option<string?> secret = Flags.Text("--oidc-secret", $"Secret that holds the client secret, or {Off}", "secret");
    private readonly Option<string?> roots = Flags.Text(
        "--oidc-ca", $"Root certificates (PEM) to trust when connecting to the provider ({Off}: use the host's)", "file");

    internal IEnumerable<Option> All => [issuer, client, secret, roots];

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec) => All.Any(call.Has) ? spec with { Oidc = Read(call, spec.Oidc) } : spec;

    /// <summary>Follows the change of the cluster's spec. Another name or port of the dashboard also changes the redirect URI.</summary>
    internal async Task ReportAsync(Invocation call, SwarmSpec before, CancellationToken stop)
    {
        if (before.Oidc is null && !All.Any(call.Has))
            return;
        if ((await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec is not { Oidc: { } provider, Proxy.DashboardAddress: var address })
        {
            // An older manager ignores the settings that it does not know.
            if (call.Get(issuer) is not (null or Off))
                throw new CommandException("this manager has not stored the provider: upgrade the managers first");
            return;
        }

        if (provider.Registration != before.Oidc?.Registration || address != before.Proxy?.DashboardAddress)
            await call.WarnAsync([$"The client at the provider needs the redirect URI https://{address}{OidcConfig.CallbackPath}"]);
        if (before.Oidc is null)
            await call.WarnAsync(["Admit people with \"orch user create NAME --role ROLE --oidc ADDRESS\", or --oidc-group GROUP."]);
    }

    private OidcConfig Read(Invocation call, OidcConfig? old)
    {
        var url = call.Get(issuer) ?? old?.Issuer
            ?? throw new CommandException($"{All.First(call.Has).Name} needs a provider: add {issuer.Name} URL");
        if (url.Length == 0)
            throw new CommandException($"{issuer.Name} is empty: give a URL, or {Off} to end single sign-on");
        if (url == Off && All.Count(call.Has) > 1)
            throw new CommandException($"{issuer.Name} {Off} conflicts with the other --oidc-* options");
        if (url == Off)
            return new();

        // The secret belongs to one client at one provider.
        var kept = url.TrimEnd('/') == old?.Issuer.TrimEnd('/') ? old : new();
        var id = call.Get(client) ?? kept.Client;
        return new()
        {
            Issuer = url,
            Client = id,
            Secret = call.Get(secret) == Off ? null : call.Get(secret) ?? (id == kept.Client ? kept.Secret : null),
            TrustedRoots = call.Get(roots) switch
            {
                null => kept.TrustedRoots,
                Off => null,
                var file => InputFile.ReadText(Path.GetFullPath(file, call.Shell.Folder)),
            },
        };
    }
}
