using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>X25519 keys (RFC 7748), by the system's OpenSSL, which the framework's cryptography needs too.</summary>
public static partial class X25519
{
    public const int KeyLength = 32;

    private const string Library = "libcrypto.so.3";
    private const int NidX25519 = 1034;

    /// <exception cref="IOException">The library is missing or refuses the curve, as it does in FIPS mode.</exception>
    public static byte[] DerivePublicKey(ReadOnlySpan<byte> privateKey)
    {
        nint pair = 0;
        try
        {
            var (publicKey, length) = (new byte[KeyLength], (nuint)KeyLength);
            pair = EVP_PKEY_new_raw_private_key(NidX25519, engine: 0, privateKey, (nuint)privateKey.Length);
            if (pair != 0 && EVP_PKEY_get_raw_public_key(pair, publicKey, ref length) == 1)
                return publicKey;
            ERR_clear_error(); // the framework would take it for the failure of its next call on this thread
            throw new IOException("OpenSSL refuses the X25519 key");
        }
        catch (DllNotFoundException missing)
        {
            throw new IOException($"{Library} is missing: install OpenSSL 3", missing);
        }
        finally
        {
            if (pair != 0)
                EVP_PKEY_free(pair);
        }
    }

    [LibraryImport(Library)]
    private static partial nint EVP_PKEY_new_raw_private_key(int type, nint engine, ReadOnlySpan<byte> key, nuint length);

    [LibraryImport(Library)]
    private static partial int EVP_PKEY_get_raw_public_key(nint pair, Span<byte> key, ref nuint length);

    [LibraryImport(Library)]
    private static partial void EVP_PKEY_free(nint pair);

    [LibraryImport(Library)]
    private static partial void ERR_clear_error();
}
