using Orchestrator.Manager.State.RouteCertificates;

namespace Orchestrator.Manager.DnsRecords;

/// <summary>The cluster's provider with its login, and the resolvers that go with it.</summary>
internal sealed record DnsAccess(IDnsProvider Provider, ZoneLookup Lookup, ProviderLogin Login)
{
    /// <exception cref="DnsException">The login is invalid.</exception>
    internal static DnsAccess Open(string provider, byte[]? secret, Lexicon lexicon, TimeProvider time)
    {
        try
        {
            var login = ProviderLogin.Read(provider, secret);
            return new(
                login.Server is { } own ? new Rfc2136Provider(own, login.Ttl, time) : new LexiconProvider(lexicon, provider, login),
                ZoneLookup.For(login), login);
        }
        catch (InvalidDataException invalid)
        {
            throw new DnsException(invalid.Message, invalid);
        }
    }
}
