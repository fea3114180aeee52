using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The messages that change a name's records (RFC 2136), with their signature (RFC 8945). DnsClient has none of these.</summary>
internal static class UpdateMessage
{
    private const int UpdateOpcode = 5 << 11, SoaType = 6, TsigType = 250, InClass = 1, NoneClass = 254, AnyClass = 255;

    /// <summary>The difference of the clocks that the server may accept.</summary>
    private const int FudgeSeconds = 300;

    private const int HeaderBytes = 12;

    internal static byte[] Write(ushort id, RecordChange change, int ttl, UpdateServer key, DateTimeOffset now)
    {
        List<byte[]> updates =
        [
            .. change.Removed.Select(record => WriteUpdate(change.Name, record, NoneClass, 0)),
            .. change.Kept.Concat(change.Added).Select(record => WriteUpdate(change.Name, record, InClass, ttl)),
        ];
        byte[] body = [.. Name(change.Zone!), .. Short(SoaType), .. Short(InClass), .. updates.SelectMany(update => update)];
        byte[] algorithm = [.. Name(key.Algorithm), .. Number(now.ToUnixTimeSeconds(), 6), .. Short(FudgeSeconds)];
        byte[] noError = [0, 0, 0, 0];
        byte[] signed =
            [.. Header(id, updates.Count, 0), .. body, .. Name(key.KeyName), .. Short(AnyClass), .. Number(0, 4), .. algorithm, .. noError];
        var mac = CryptographicOperations.HmacData(key.Hash, key.Secret, signed);
        byte[] signature = [.. algorithm, .. Short(mac.Length), .. mac, .. Short(id), .. noError];
        return
        [
            .. Header(id, updates.Count, 1), .. body,
            .. Name(key.KeyName), .. Short(TsigType), .. Short(AnyClass), .. Number(0, 4), .. Short(signature.Length), .. signature,
        ];
    }

    /// <summary>The reason for which the server has not made the change; null if it has.</summary>
    /// <remarks>The response's signature is not checked: it comes over TCP, and the record is looked up afterwards.</remarks>
    internal static string? FindRefusal(ReadOnlySpan<byte> response, ushort id)
    {
        if (response.Length < HeaderBytes || BinaryPrimitives.ReadUInt16BigEndian(response) != id)
            return "its response is not one of DNS";
        return (response[3] & 0xf) switch
        {
            0 => null,
            2 => "it has failed (SERVFAIL): its log has the reason",
            4 => "it accepts no updates (NOTIMP)",
            5 => "it does not allow this update with this key (REFUSED)",
            9 => "the key's name, secret or algorithm is wrong, the clocks differ, or it does not have the zone (NOTAUTH)",
            var code => FormattableString.Invariant($"its response has the code {code}"),
        };
    }

    internal static byte[] Short(int value) => Number(value, 2);

    private static byte[] Header(ushort id, int updates, int additional) =>
        [.. Short(id), .. Short(UpdateOpcode), .. Short(1), .. Short(0), .. Short(updates), .. Short(additional)];

    private static byte[] WriteUpdate(string name, DnsRecord record, int recordClass, int ttl)
    {
        var data = WriteData(record);
        return [.. Name(name), .. Short((int)record.Type), .. Short(recordClass), .. Number(ttl, 4), .. Short(data.Length), .. data];
    }

    private static byte[] WriteData(DnsRecord record) => record.Type switch
    {
        RecordType.Txt => Text(record.Value),
        RecordType.A or RecordType.Aaaa => IPAddress.Parse(record.Value).GetAddressBytes(),
        _ => throw new UnreachableException(),
    };

    private static byte[] Name(string name) => [.. name.Split('.').SelectMany(Text), 0];

    private static byte[] Text(string text) => [checked((byte)text.Length), .. Encoding.ASCII.GetBytes(text)];

    private static byte[] Number(long value, int length)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes[^length..];
    }
}
