using System.Text.Json.Serialization;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>The certificate of a route's host name, and the progress toward the next one. It holds keys, so it is not watched.</summary>
internal sealed record SiteCertificate
{
    public required string Host { get; init; }

    /// <summary>The log index of the last write; zero for a record that is not stored yet.</summary>
    public ulong Revision { get; init; }

    public IssuedCertificate? Issued { get; init; }
    public OpenOrder? Order { get; init; }

    /// <summary>A DNS challenge outlasts its order until its record has been removed from the zone.</summary>
    public OpenChallenge? Challenge { get; init; }

    /// <summary>The result of the last look at the name's addresses; null once an order has succeeded.</summary>
    public AddressFinding? Addresses { get; init; }

    public AttemptFailure? Failure { get; init; }

    /// <summary>The last warning about the end of the certificate in use, which may be one from a secret.</summary>
    public ExpiryAlert? Alert { get; init; }

    /// <summary>The time since which no route needs an order for the name.</summary>
    public DateTimeOffset? UnusedSince { get; init; }

    /// <summary>The budget of the name's certificates is full again at this time.</summary>
    public DateTimeOffset? BudgetFullAt { get; init; }
}

/// <summary>A certificate from an ACME authority or from the cluster's private CA, with its key.</summary>
internal sealed record IssuedCertificate
{
    /// <summary>PEM, the leaf first.</summary>
    public required string Chain { get; init; }

    /// <summary>PEM.</summary>
    public required string Key { get; init; }

    /// <summary>The URL of the authority's directory, or the id of the private CA.</summary>
    public required string Issuer { get; init; }

    /// <summary>The start of its use. Authorities backdate NotBefore, so the lifetime counts from here.</summary>
    public DateTimeOffset ObtainedAt { get; init; }

    public DateTimeOffset NotAfter { get; init; }
    public DateTimeOffset RenewAt { get; init; }

    /// <summary>Its identifier for renewal information (RFC 9773, section 4.1); null if it has none.</summary>
    public string? RenewalId { get; init; }

    /// <summary>The authority has suggested <see cref="RenewAt"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsRenewalSuggested { get; init; }

    internal TimeSpan Lifetime => NotAfter - ObtainedAt;

    /// <summary>Without its key.</summary>
    public override string ToString() => $"certificate from {Issuer} until {NotAfter:u}";
}

/// <summary>An order in progress. It is stored before the authority hears of it, so a deposed leader cannot place one.</summary>
internal sealed record OpenOrder
{
    public required string Directory { get; init; }

    /// <summary>The PEM key of the certificate to come.</summary>
    public required string Key { get; init; }

    /// <summary>Null: the order has not been placed, or the authority's response was lost.</summary>
    public string? Url { get; init; }

    /// <summary>Without its key.</summary>
    public override string ToString() => $"order {Url}";
}

/// <summary>The challenge that proves control of a name (RFC 8555, section 8).</summary>
/// <param name="Response">The key authorization for HTTP-01, or the value of the TXT record for DNS-01.</param>
/// <param name="Hook">The program that sets and removes the TXT record; null for HTTP-01.</param>
internal sealed record OpenChallenge(string Url, string Token, string Response, string? Hook);

/// <summary>The addresses that a name had at the leader's resolver.</summary>
/// <param name="Addresses">Sorted and joined, to notice a change.</param>
/// <param name="Problem">The reason why the authority may not reach a proxy there; null if all addresses are the cluster's.</param>
internal sealed record AddressFinding(string Addresses, string? Problem);

/// <summary>A warning that a certificate ends soon, or has ended.</summary>
internal sealed record ExpiryAlert(DateTimeOffset NotAfter, bool IsExpired);

/// <summary>The last of a series of failed attempts.</summary>
internal sealed record AttemptFailure
{
    public required string Message { get; init; }

    /// <summary>The authority that was tried. Another one starts without the series.</summary>
    public required string Directory { get; init; }

    public DateTimeOffset At { get; init; }

    /// <summary>The index of the state at that time. Settings or services with a higher version may have removed the cause.</summary>
    public ulong Index { get; init; }

    /// <summary>The attempts that the authority has refused. They count against its limits.</summary>
    public int Refusals { get; init; }

    /// <summary>The attempts since the last refusal that ended without the authority's verdict.</summary>
    public int Interruptions { get; init; }

    public DateTimeOffset RetryAt { get; init; }

    /// <summary>The time of the retry if the cause may have been removed.</summary>
    public DateTimeOffset EarlyRetryAt { get; init; }

    /// <summary>The name's addresses have changed since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasNewAddresses { get; init; }
}
