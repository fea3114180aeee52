namespace Orchestrator.Manager.DnsRecords;

/// <summary>The types of records, with their numbers in DNS.</summary>
internal enum RecordType
{
    A = 1,
    Txt = 16,
    Aaaa = 28,
}

/// <summary>One record. Names have no final dot.</summary>
/// <param name="Zone">Null if DNS could not be asked for it.</param>
internal sealed record DnsRecord(string? Zone, string Name, RecordType Type, string Value)
{
    internal static DnsRecord ForAddress(string zone, string name, string address) =>
        new(zone, name, address.Contains(':', StringComparison.Ordinal) ? RecordType.Aaaa : RecordType.A, address);
}

/// <summary>The API of the operator of some zones. Each call may be repeated, and leaves other records of the name alone.</summary>
internal interface IDnsProvider
{
    /// <exception cref="DnsException">The call has failed.</exception>
    Task AddAsync(DnsRecord record, CancellationToken stop);

    /// <inheritdoc cref="AddAsync"/>
    Task RemoveAsync(DnsRecord record, CancellationToken stop);
}

/// <summary>A failure of a name server or a provider. Its message is for the operator, and has no credentials.</summary>
internal sealed class DnsException(string message, Exception? cause = null) : Exception(message, cause);
