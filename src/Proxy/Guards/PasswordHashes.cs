using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Proxy.Guards;

/// <summary>The hashes of htpasswd files: bcrypt, Apache's MD5 and SHA-1.</summary>
internal static class PasswordHashes
{
    private const string Sha = "{SHA}";
    private const string Apr1 = "$apr1$";
    private const string Digits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /// <param name="hash">Without a defect.</param>
    internal static bool Verify(string hash, byte[] password)
    {
        if (hash[1] == '2')
            return BCrypt.Net.BCrypt.Verify(Encoding.UTF8.GetString(password), hash);
        var computed = hash.StartsWith(Sha, StringComparison.Ordinal)
            ? Sha + Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.SHA1, password))
            : ComputeApr1(password, hash.Split('$')[2]);
        return CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(computed), Encoding.ASCII.GetBytes(hash));
    }

    /// <summary>The algorithm of FreeBSD's MD5 crypt(3), with Apache's prefix.</summary>
    private static string ComputeApr1(byte[] password, string saltText)
    {
        var salt = Encoding.ASCII.GetBytes(saltText);
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        md5.AppendData([.. password, .. salt, .. password]);
        var digest = md5.GetHashAndReset();
        md5.AppendData([.. password, .. Encoding.ASCII.GetBytes(Apr1), .. salt]);
        for (var left = password.Length; left > 0; left -= digest.Length)
            md5.AppendData(digest, 0, Math.Min(left, digest.Length));
        for (var bits = password.Length; bits > 0; bits >>= 1)
            md5.AppendData([bits % 2 == 1 ? (byte)0 : password[0]]);
        md5.GetHashAndReset(digest);
        for (var round = 0; round < 1000; round++)
        {
            md5.AppendData(round % 2 == 1 ? password : digest);
            if (round % 3 != 0)
                md5.AppendData(salt);
            if (round % 7 != 0)
                md5.AppendData(password);
            md5.AppendData(round % 2 == 1 ? digest : password);
            md5.GetHashAndReset(digest);
        }

        var text = new StringBuilder($"{Apr1}{saltText}$");
        for (var i = 0; i < 5; i++)
            Append(text, (digest[i] << 16) | (digest[i + 6] << 8) | digest[i == 4 ? 5 : i + 12], 4);
        Append(text, digest[11], 2);
        return text.ToString();
    }

    private static void Append(StringBuilder text, int value, int digits)
    {
        for (; digits > 0; digits--, value >>= 6)
            text.Append(Digits[value & 63]);
    }
}
