using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>The result of <see cref="CertificatePlan"/>: a record to write, or else a step to run, and a time to plan again.</summary>
internal sealed record CertificateDecision
{
    internal SiteCertificate? Edit { get; init; }
    internal CertificateStep? Step { get; init; }
    internal DateTimeOffset? WakeAt { get; init; }
}

/// <summary>The slow work for one host name. Every step can be repeated by the next leader.</summary>
internal enum CertificateStep
{
    /// <summary>Has the private CA issue a certificate.</summary>
    Sign,

    /// <summary>Takes an order with HTTP-01 as far as it goes without a write or a pause.</summary>
    Advance,

    /// <summary>The same with DNS-01. A hook may take minutes, so these steps have a queue of their own.</summary>
    AdvanceWithHook,

    /// <summary>Has the hook remove a challenge's record.</summary>
    CleanUp,

    /// <summary>Looks at the name's addresses and makes a key, for an order that replaces a certificate of the same authority.</summary>
    BeginRenewal,

    /// <summary>The same for the name's first order at the authority, which counts against the account's budget.</summary>
    Begin,

    /// <summary>Asks the authority when to renew.</summary>
    CheckRenewal,

    /// <summary>Looks whether the addresses of a name that has failed have changed.</summary>
    CheckAddresses,
}

/// <summary>The leader's memory of a host name. It is not replicated: its loss costs a few requests.</summary>
internal sealed record HostSchedule
{
    internal static HostSchedule None { get; } = new();

    /// <summary>The key of an order that this leader has begun and not sent yet. Any other order without a URL may exist already.</summary>
    internal string? UnsentKey { get; init; }

    /// <summary>The URL of the challenge that this leader has asked the authority to validate.</summary>
    internal string? Validating { get; init; }

    internal int Polls { get; init; }
    internal DateTimeOffset PollAt { get; init; }
    internal DateTimeOffset AddressesCheckedAt { get; init; }
    internal DateTimeOffset? RenewalCheckAt { get; init; }

    /// <summary>Without the key.</summary>
    public override string ToString() => $"{Polls} polls";
}
