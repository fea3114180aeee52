using Orchestrator.Manager.Routes.DnsRecords.Providers;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The cluster's provider with its login, and the resolvers that go with it.</summary>
internal sealed record DnsAccess(IDnsProvider Provider, ZoneLookup Lookup, ProviderLogin Login)
{
    /// <param name="connect">Makes the handler for a request to the provider's API; null: one that uses the network.</param>
    /// <exception cref="DnsException">The login is invalid.</exception>
    internal static DnsAccess Open(
        string provider, byte[]? secret, Lexicon lexicon, TimeProvider time, Func<HttpMessageHandler>? connect = null)
    {
        try
        {
            var login = ProviderLogin.Read(provider, secret);
            IDnsProvider? direct = login.Server is { } own
                ? new Rfc2136Provider(own, login.Ttl, time)
                : ApiProvider.Open(provider, login, connect ?? ApiTransport.Connect, time);
            return new(direct ?? new LexiconProvider(lexicon, provider, login), ZoneLookup.For(login), login);
        }
        catch (InvalidDataException invalid)
        {
            throw new DnsException(invalid.Message, invalid);
        }
    }
}
