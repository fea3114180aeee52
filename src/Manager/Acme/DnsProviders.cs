using Orchestrator.Manager.Acme.Protocol;
using Orchestrator.Manager.State.RouteCertificates;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Acme;

/// <summary>Sets and removes the TXT records of DNS-01 at a provider's API, through lexicon (https://dns-lexicon.github.io).</summary>
/// <param name="path">The folders in which lexicon is looked for; null: the daemon's <c>PATH</c>.</param>
internal sealed class DnsProviders(string? path, TimeProvider time)
{
    private const int MinHiddenLength = 4;

    /// <summary>Returns when the provider's name servers have had the time to serve a new record.</summary>
    /// <exception cref="AcmeException">lexicon could not be run, or has failed.</exception>
    internal async Task RunAsync(string provider, DnsHookCall call, CancellationToken stop)
    {
        var (subject, isPresent) = ($"the DNS provider {provider}", call.Action == DnsHookCall.PresentAction);
        var program = ChildEnvironment.FindProgram("lexicon", path) ?? throw new AcmeException(
            AcmeFault.Local, $"{subject} needs lexicon, which the leading manager lacks: run \"apt-get install lexicon\" on every manager");
        Dictionary<string, string> login;
        TimeSpan propagation;
        try
        {
            login = AcmeLogins.ReadProviderVariables(call.Login, out propagation);
        }
        catch (InvalidDataException invalid)
        {
            throw new AcmeException(AcmeFault.Local, invalid.Message, invalid);
        }

        var variables = ChildEnvironment.CreateWithProxies();
        foreach (var (name, value) in login)
            variables[name] = value;
        string[] command =
        [
            program, provider, isPresent ? "create" : "delete", call.Domain, "TXT", $"--name={call.Record}", $"--content={call.Value}",
            "--output=QUIET",
        ];

        // An error may repeat the URL of a request, and some providers have their token in it.
        await DnsHooks.RunAsync(
            new(command) { Folder = "/", Environment = variables }, subject,
            errors => login.Values.Where(value => value.Length >= MinHiddenLength)
                .SelectMany(value => new[] { value, Uri.EscapeDataString(value) })
                .Aggregate(errors, (text, value) => text.Replace(value, "***", StringComparison.Ordinal)),
            time, stop);
        if (isPresent)
            await Task.Delay(propagation, time, stop);
    }
}
