using System.Numerics;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class IdTextTests
{
    [Fact]
    public void A_cluster_id_is_the_last_25_digits_of_its_17_bytes_in_base_36()
    {
        for (byte seed = 0; seed < 100; seed++)
        {
            var bytes = SHA256.HashData([seed]);
            var read = IdText.Cluster(bytes)
                .Aggregate(BigInteger.Zero, (sum, digit) => (sum * 36) + (char.IsAsciiDigit(digit) ? digit - '0' : digit - 'a' + 10));
            Assert.Equal(new BigInteger(bytes.AsSpan(0, 17), isUnsigned: true) % BigInteger.Pow(36, 25), read);
        }
    }
}
