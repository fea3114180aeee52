using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Dashboard;

/// <summary>A user's token and the end of its session, encrypted into a cookie that every holder of the key can read.</summary>
internal sealed record SealedToken(string Token, DateTimeOffset Until)
{
    private const int NonceBytes = 12, TagBytes = 16, HeadBytes = NonceBytes + TagBytes;

    /// <summary>A cookie has one spelling, by which its logout is remembered.</summary>
    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    /// <summary>Null if the cookie was not made with this key.</summary>
    internal static SealedToken? Open(string cookie, byte[] key)
    {
        if (cookie.Length % 2 != 0 || cookie.Length / 2 <= HeadBytes + sizeof(long) || cookie.AsSpan().ContainsAnyExcept(Digits))
            return null;
        var bytes = Convert.FromHexString(cookie);
        var plain = new byte[bytes.Length - HeadBytes];
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            cipher.Decrypt(bytes.AsSpan(0, NonceBytes), bytes.AsSpan(HeadBytes), bytes.AsSpan(NonceBytes, TagBytes), plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }

        var expiry = DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(plain));
        return new(Encoding.UTF8.GetString(plain.AsSpan(sizeof(long))), expiry);
    }

    internal string Seal(byte[] key)
    {
        byte[] plain = [.. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(Token)];
        BinaryPrimitives.WriteInt64BigEndian(plain, Until.ToUnixTimeSeconds());
        var bytes = new byte[HeadBytes + plain.Length];
        RandomNumberGenerator.Fill(bytes.AsSpan(0, NonceBytes));
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(bytes.AsSpan(0, NonceBytes), plain, bytes.AsSpan(HeadBytes), bytes.AsSpan(NonceBytes, TagBytes));
        return Convert.ToHexStringLower(bytes);
    }

    /// <summary>Without the token.</summary>
    public override string ToString() => $"a session until {Until:u}";
}
